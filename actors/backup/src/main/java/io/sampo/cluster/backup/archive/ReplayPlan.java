package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.VectorShape;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a restore to a moment adds to its base.
 *
 * @param content the collection's definition at that moment
 * @param chunks the chunks with operations up to that moment, in order
 */
record ReplayPlan(Content content, List<StoredChunk> chunks, VectorDrops drops) {

  /**
   * How far beyond the moment a restore looks for chunks with earlier operations. Releases up to
   * 0.4.0 stored the delayed writes of a replica that was cut off with their original times.
   */
  private static final Duration MAX_LATENESS = Duration.ofDays(1);

  /** Returns the number of the last chunk that a moment needs, or throws if one is missing. */
  static long lastChunk(ArchiveRepository repository, Chain chain, Chain.Base base, long atMillis) {
    var line = line(repository, chain, base.chunk(), atMillis);
    if (line.completeMillis() < atMillis) {
      throw missingChunk(
          chain, line.end().chunk(), Math.max(line.completeMillis(), base.capturedMillis()));
    }
    long last = base.chunk();
    long completeMillis = 0;
    for (var chunk : line.chunks()) {
      var name = chunk.name();
      if (completeMillis < atMillis || name.oldestMillis() <= atMillis) {
        last = name.number();
      }
      completeMillis = Math.max(completeMillis, name.completeMillis());
    }
    return last;
  }

  private static ChunkLine line(
      ArchiveRepository repository, Chain chain, long baseChunk, long atMillis) {
    return repository.chunks().line(chain, baseChunk, atMillis + MAX_LATENESS.toMillis());
  }

  static RejectedException missingChunk(Chain chain, long chunk, long sinceMillis) {
    return RejectedException.badInput(
        "The archive of collection `%s` lacks its chunk %s, with the writes after %s"
            .formatted(chain.name(), chunk, Instant.ofEpochMilli(sinceMillis)));
  }

  /** Reads the plan. Blocks. */
  static ReplayPlan read(
      ArchiveRepository repository, Chain chain, RestoreEntry.Source.Archive source, Content base) {
    var line = line(repository, chain, source.baseChunk(), source.atMillis());
    if (line.end().chunk() <= source.lastChunk()) {
      throw missingChunk(chain, line.end().chunk(), source.baseMillis());
    }
    var needed =
        line.chunks().stream()
            .filter(chunk -> chunk.name().number() <= source.lastChunk())
            .filter(chunk -> chunk.name().oldestMillis() <= source.atMillis())
            .toList();
    var byWriter = needed.stream().sorted(StoredChunk.BY_WRITER).toList();
    var content = findDefinition(repository, byWriter, source).orElse(base);
    return new ReplayPlan(
        content,
        needed.stream().filter(chunk -> chunk.name().has(ChunkName.OPERATIONS)).toList(),
        readDrops(repository, byWriter, source.atMillis(), content));
  }

  private static Optional<Content> findDefinition(
      ArchiveRepository repository, List<StoredChunk> chunks, RestoreEntry.Source.Archive source) {
    return chunks.reversed().stream()
        .filter(chunk -> chunk.name().has(ChunkName.DEFINITIONS))
        .flatMap(chunk -> repository.chunks().readHeader(chunk).definitions().reversed().stream())
        .filter(version -> version.sinceMillis() <= source.atMillis())
        .findFirst()
        .map(Chunk.Definition::content);
  }

  private static VectorDrops readDrops(
      ArchiveRepository repository, List<StoredChunk> chunks, long atMillis, Content content) {
    var drops =
        chunks.stream()
            .filter(chunk -> chunk.name().has(ChunkName.VECTOR_DROPS))
            .flatMap(chunk -> repository.chunks().read(chunk).vectorDrops())
            .filter(drop -> drop.time().toEpochMilli() <= atMillis)
            .toList();
    if (drops.isEmpty()) {
      return VectorDrops.NONE;
    }
    // Find each shard's current log. A shard id may have been reused, and the cursor lists its
    // latest incarnation last.
    var current = new HashMap<Integer, ShardLog>();
    FeedCursor.decode(repository.chunks().readHeader(chunks.getLast()).cursor())
        .positions()
        .keySet()
        .forEach(log -> current.put(log.shard().value(), log));
    current.keySet().retainAll(Set.copyOf(content.shards()));
    return VectorDrops.of(drops, current.values());
  }

  /**
   * Returns true if a shard's files that were written under one definition can be used under the
   * other.
   */
  static boolean hasSameSchema(Content one, Content other) {
    return one.indexes().equals(other.indexes())
        && one.config().versions().equals(other.config().versions())
        && VectorShape.of(one.config().params()).equals(VectorShape.of(other.config().params()));
  }
}
