package io.sampo.cluster.operations.snapshot.changes;

import io.sampo.cluster.data.feed.FeedArchive;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Reads a shard's operations from this peer's store, for positions that no WAL has. Methods block.
 */
record ArchiveReader(ArchiveContext node) implements FeedArchive {
  /** Bounds one read. Only its first chunk is certain to have operations of the shard. */
  private static final int MAX_CHUNKS = 16;

  @Override
  public List<FeedOperation> read(
      UUID collection, ShardLog log, VersionVector known, VersionVector wanted, long maxBytes) {
    var retention =
        node.archived(collection).flatMap(entry -> entry.config().settings().changeRetention());
    if (retention.isPresent()) {
      for (var chain : node.repository().chainsOf(collection).reversed()) {
        long horizon =
            ArchivePolicy.horizon(chain.writtenBy(chain.peer(), retention.get()), node.nowMillis());
        var found = read(chain, horizon, log, known, wanted, maxBytes);
        if (!found.isEmpty()) {
          return found;
        }
      }
    }
    return List.of();
  }

  private List<FeedOperation> read(
      Chain chain,
      long horizonMillis,
      ShardLog log,
      VersionVector known,
      VersionVector wanted,
      long maxBytes) {
    // A base may keep older chunks, but readers get what retain_sec promises and no more.
    var chunks = new ArrayList<ArchiveRepository.StoredChunk>();
    node.repository()
        .iterate(chain, chain.firstChunk())
        .forEachRemaining(
            chunk -> {
              if (chunk.name().has(ChunkName.OPERATIONS)
                  && isRetained(chunk.name(), horizonMillis)) {
                chunks.add(chunk);
              }
            });
    int first = firstUnknown(chunks, log, known);
    var found = new ArrayList<FeedOperation>();
    var reached = known;
    long bytes = 0;
    for (var chunk : chunks.subList(first, Math.min(chunks.size(), first + MAX_CHUNKS))) {
      for (var operation : operations(chunk, log)) {
        var stamp = operation.stamp();
        boolean isNext = reached.hasPredecessor(stamp) || !wanted.hasPredecessor(stamp);
        if (isNext && wanted.has(stamp) && !reached.has(stamp)) {
          found.add(operation);
          reached = reached.with(stamp);
          bytes += ChunkCodec.estimateBytes(operation);
          if (bytes >= maxBytes || reached.covers(wanted)) {
            return found;
          }
        }
      }
    }
    return found;
  }

  private static boolean isRetained(ChunkName name, long horizonMillis) {
    return Math.max(name.completeMillis(), name.oldestMillis()) >= horizonMillis;
  }

  private List<FeedOperation> operations(ArchiveRepository.StoredChunk chunk, ShardLog log) {
    try (var reserved = node.repository().memory().open(MemoryBudget.Use.REQUEST)) {
      return node.repository().read(chunk, reserved).sections().stream()
          .filter(section -> section.log().equals(log))
          .flatMap(section -> section.operations().stream())
          .toList();
    }
  }

  /** Finds the first chunk that ends beyond {@code known}, by a binary search. */
  private int firstUnknown(
      List<ArchiveRepository.StoredChunk> chunks, ShardLog log, VersionVector known) {
    int low = 0;
    int high = chunks.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      var cursor = FeedCursor.decode(node.repository().readHeader(chunks.get(middle)).cursor());
      var position = cursor.positions().get(log);
      if (position == null ? isCreatedAfter(log, cursor) : known.covers(position)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Tells a shard that did not exist yet from a removed one. A removal leaves the key. */
  private static boolean isCreatedAfter(ShardLog log, FeedCursor cursor) {
    return log.incarnation() > cursor.index()
        || (log.key() != null
            && cursor.positions().keySet().stream()
                .noneMatch(other -> Objects.equals(log.key(), other.key())));
  }
}
