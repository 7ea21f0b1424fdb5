package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.feed.FeedArchive;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a shard's archived operations, for a reader of the feed whose next operations no WAL has.
 * They come from this peer's store, and otherwise from that of the peer that archives. Methods
 * block.
 */
public final class ArchiveReader implements FeedArchive {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveReader.class);

  /** The most bytes of operations in one response to another peer. */
  private static final long MAX_RESPONSE_BYTES = 1L << 20;

  /**
   * The most chunks that one read decodes. A bound is needed because the chunks after the first may
   * have no operation of the shard.
   */
  private static final int MAX_CHUNKS = 16;

  private static final int MAX_HINTS = 4096;

  private record Place(UUID chain, ShardLog log) {}

  /** The operations of a shard that one read asks for. */
  private record Query(
      ShardLog log, VersionVector known, VersionVector wanted, long maxBytes, long horizonMillis) {}

  private final Catalog catalog;
  private final ClusterClock clock;
  private final ArchiveRepository repository;
  private final PeerTasks peers;

  /** The chunk in which the last read of a shard ended. The next one usually starts there. */
  private final Map<Place, Long> hints = new ConcurrentHashMap<>();

  public ArchiveReader(
      Catalog catalog, ClusterClock clock, ArchiveRepository repository, PeerTasks peers) {
    this.catalog = catalog;
    this.clock = clock;
    this.repository = repository;
    this.peers = peers;
  }

  /** Starts serving other peers' reads of this peer's store. */
  public void serve(Executor tasks) {
    peers.serve(ArchiveCalls.READ_OPERATIONS, tasks, this::readHere);
  }

  @Override
  public List<FeedOperation> read(
      UUID collection, ShardLog log, VersionVector known, VersionVector wanted, long maxBytes) {
    try {
      var found = readStore(collection, log, known, wanted, maxBytes);
      var peer =
          ArchiveClaims.holder(catalog.state(), collection)
              .filter(other -> !other.equals(peers.self()));
      if (!found.isEmpty() || peer.isEmpty()) {
        return found;
      }
      var request =
          new ArchiveCalls.ReadOperations(
              collection,
              log,
              VersionVectorCodec.write(known),
              VersionVectorCodec.write(wanted),
              Math.min(maxBytes, MAX_RESPONSE_BYTES));
      return ChunkCodec.read(peers.await(peer.get(), ArchiveCalls.READ_OPERATIONS, request))
          .operations()
          .toList();
    } catch (BadSnapshotException | RejectedException | StorageException | CompletionException e) {
      var cause = Futures.cause(e);
      if (cause instanceof RejectedException rejected
          && rejected.rejection() instanceof Rejection.BadInput) {
        LOG.warn("Cannot read archived operations: {}", cause.getMessage());
        return List.of();
      }
      throw RejectedException.shardUnavailable("the archive cannot be read: " + cause.getMessage());
    }
  }

  private byte[] readHere(ArchiveCalls.ReadOperations request) {
    var operations =
        readStore(
            request.collection(),
            request.log(),
            VersionVectorCodec.read(request.known()),
            VersionVectorCodec.read(request.wanted()),
            request.maxBytes());
    return ChunkCodec.write(
        new Chunk("", List.of(), List.of(new Chunk.Section(request.log(), operations))));
  }

  private List<FeedOperation> readStore(
      UUID collection, ShardLog log, VersionVector known, VersionVector wanted, long maxBytes) {
    var retention =
        ArchiveClaims.archived(catalog.state(), collection)
            .flatMap(entry -> entry.config().settings().changeRetention());
    if (retention.isPresent()) {
      for (var chain : repository.chainsOf(collection).reversed()) {
        if (ArchiveClaims.isForeign(catalog.state(), chain)) {
          // A copy of this cluster gives the same stamps to other operations, so its chains must
          // not be read.
          continue;
        }
        long horizon = clock.horizonMillis(retention.get());
        var found = read(chain, new Query(log, known, wanted, maxBytes, horizon));
        if (!found.isEmpty()) {
          return found;
        }
      }
    }
    return List.of();
  }

  private List<FeedOperation> read(Chain chain, Query query) {
    var hint = hints.get(new Place(chain.id(), query.log()));
    var found =
        hint == null
            ? List.<FeedOperation>of()
            : scan(chain, list(chain, hint, hint + MAX_CHUNKS, query), query);
    if (!found.isEmpty()) {
      return found;
    }
    // Find the newest base whose chunk the reader has passed, and list only the chunks from there
    // to the next base. A whole chain could be too long to list.
    long from = chain.firstChunk();
    long to = Long.MAX_VALUE;
    for (var base : chain.bases().reversed()) {
      var chunks = repository.chunks().iterate(chain, base.chunk());
      if (chunks.hasNext() && isKnown(chunks.next(), query)) {
        from = base.chunk();
        break;
      }
      to = base.chunk();
    }
    var chunks = list(chain, from, to, query);
    return scan(chain, chunks.subList(firstUnknown(chunks, query), chunks.size()), query);
  }

  /**
   * Lists the chunks with operations between two numbers, without those before the horizon. A chain
   * keeps older chunks for its oldest base, but a reader gets only what {@code retain_sec}
   * promises.
   */
  private List<StoredChunk> list(Chain chain, long from, long to, Query query) {
    var chunks = new ArrayList<StoredChunk>();
    for (var all = repository.chunks().iterate(chain, from); all.hasNext(); ) {
      var chunk = all.next();
      if (chunk.name().number() > to) {
        break;
      }
      if (chunk.name().has(ChunkName.OPERATIONS)
          && isRetained(chunk.name(), query.horizonMillis())) {
        chunks.add(chunk);
      }
    }
    return chunks;
  }

  private List<FeedOperation> scan(Chain chain, List<StoredChunk> chunks, Query query) {
    var found = new ArrayList<FeedOperation>();
    var wanted = query.wanted();
    var reached = query.known();
    long bytes = 0;
    for (var chunk : chunks.subList(0, Math.min(chunks.size(), MAX_CHUNKS))) {
      for (var operation : operations(chunk, query.log())) {
        var stamp = operation.stamp();
        boolean isNext = reached.hasPredecessor(stamp) || !wanted.hasPredecessor(stamp);
        if (isNext && wanted.has(stamp) && !reached.has(stamp)) {
          remember(new Place(chain.id(), query.log()), chunk);
          found.add(operation);
          reached = reached.with(stamp);
          bytes += ChunkCodec.estimateBytes(operation);
          if (bytes >= query.maxBytes() || reached.covers(wanted)) {
            return found;
          }
        }
      }
    }
    return found;
  }

  private void remember(Place place, StoredChunk chunk) {
    if (hints.size() >= MAX_HINTS) {
      hints.clear();
    }
    hints.put(place, chunk.name().number());
  }

  private static boolean isRetained(ChunkName name, long horizonMillis) {
    return Math.max(name.completeMillis(), name.oldestMillis()) >= horizonMillis;
  }

  private List<FeedOperation> operations(StoredChunk chunk, ShardLog log) {
    return repository.chunks().read(chunk).sections().stream()
        .filter(section -> section.log().equals(log))
        .flatMap(section -> section.operations().stream())
        .toList();
  }

  /** Finds the first chunk that ends beyond what the reader has, by a binary search. */
  private int firstUnknown(List<StoredChunk> chunks, Query query) {
    int low = 0;
    int high = chunks.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isKnown(chunks.get(middle), query)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns true if the reader has all operations of the shard up to the chunk's end. */
  private boolean isKnown(StoredChunk chunk, Query query) {
    var cursor = FeedCursor.decode(repository.chunks().readHeader(chunk).cursor());
    var position = cursor.positions().get(query.log());
    return position == null ? isCreatedAfter(query.log(), cursor) : query.known().covers(position);
  }

  /**
   * For a log that a chunk's cursor lacks, returns true if its shard did not exist yet, and false
   * if it was already removed. After a removal, the cursor would still have other logs of the same
   * shard key.
   */
  private static boolean isCreatedAfter(ShardLog log, FeedCursor cursor) {
    return log.incarnation() > cursor.index()
        || (log.key() != null
            && cursor.positions().keySet().stream()
                .noneMatch(other -> Objects.equals(log.key(), other.key())));
  }
}
