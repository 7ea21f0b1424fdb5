package io.sampo.cluster.operations.snapshot.changes;

import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.operations.snapshot.archive.SnapshotHeader.Content;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.NewVector;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a restore to a moment adds to its base.
 *
 * @param content the collection's definition at that moment
 * @param chunks those with operations of that time or an earlier one, in order
 * @param droppedMillis when each vector name was last dropped; earlier values of it are void
 */
record ReplayPlan(
    Content content, List<ArchiveRepository.StoredChunk> chunks, Map<String, Long> droppedMillis) {

  /** How long after the moment a replica that was cut off may have delivered its writes. */
  private static final Duration MAX_LATENESS = Duration.ofDays(1);

  /** Returns the number of the last chunk that a moment needs, or throws if one is missing. */
  static long lastChunk(ArchiveRepository repository, Chain chain, Chain.Base base, long atMillis) {
    long previous = base.chunk();
    long last = previous;
    long completeMillis = 0;
    var chunks = repository.iterate(chain, base.chunk() + 1);
    while (chunks.hasNext() && completeMillis - atMillis < MAX_LATENESS.toMillis()) {
      var name = chunks.next().name();
      if (name.number() > previous + 1) {
        break;
      }
      if (completeMillis < atMillis || name.oldestMillis() <= atMillis) {
        last = name.number();
      }
      previous = name.number();
      completeMillis = Math.max(completeMillis, name.completeMillis());
    }
    if (completeMillis < atMillis) {
      throw lacks(chain, previous + 1, Math.max(completeMillis, base.capturedMillis()));
    }
    return last;
  }

  private static RejectedException lacks(Chain chain, long chunk, long sinceMillis) {
    return new RejectedException(
        new Rejection.BadInput(
            "The archive of collection `%s` lacks its chunk %s, with the writes after %s"
                .formatted(chain.name(), chunk, Instant.ofEpochMilli(sinceMillis))));
  }

  /** Reads the plan. Blocks. */
  static ReplayPlan read(
      ArchiveRepository repository, Chain chain, RestoreEntry.Source.Archive source, Content base) {
    var needed = new ArrayList<ArchiveRepository.StoredChunk>();
    long previous = source.baseChunk();
    for (var all = repository.iterate(chain, previous + 1); all.hasNext(); ) {
      var chunk = all.next();
      if (chunk.name().number() > Math.min(source.lastChunk(), previous + 1)) {
        break;
      }
      previous = chunk.name().number();
      if (chunk.name().oldestMillis() <= source.atMillis()) {
        needed.add(chunk);
      }
    }
    if (previous < source.lastChunk()) {
      throw lacks(chain, previous + 1, source.baseMillis());
    }
    return new ReplayPlan(
        definition(repository, needed, source).orElse(base),
        needed.stream().filter(chunk -> chunk.name().has(ChunkName.OPERATIONS)).toList(),
        drops(repository, needed, source.atMillis()));
  }

  private static Optional<Content> definition(
      ArchiveRepository repository,
      List<ArchiveRepository.StoredChunk> chunks,
      RestoreEntry.Source.Archive source) {
    return chunks.reversed().stream()
        .filter(chunk -> chunk.name().has(ChunkName.DEFINITIONS))
        .flatMap(chunk -> repository.readHeader(chunk).definitions().reversed().stream())
        .filter(version -> version.sinceMillis() <= source.atMillis())
        .findFirst()
        .map(Chunk.Definition::content);
  }

  private static Map<String, Long> drops(
      ArchiveRepository repository, List<ArchiveRepository.StoredChunk> chunks, long atMillis) {
    var dropped = new HashMap<String, Long>();
    for (var chunk : chunks) {
      if (chunk.name().has(ChunkName.VECTOR_DROPS)) {
        try (var reserved = repository.memory().open(MemoryBudget.Use.REQUEST)) {
          for (var drop : repository.read(chunk, reserved).vectorDrops().toList()) {
            if (drop.update() instanceof UpdateOperation.DeleteVectorName(var name)
                && drop.time().toEpochMilli() <= atMillis) {
              dropped.merge(name, drop.time().toEpochMilli(), Math::max);
            }
          }
        }
      }
    }
    return dropped;
  }

  /** Returns true if the files of a shard with one definition suit the other. */
  static boolean hasSameSchema(Content one, Content other) {
    return one.indexes().equals(other.indexes())
        && NewVector.of(one.config().params()).equals(NewVector.of(other.config().params()));
  }

  /** Returns the vector names whose values from that time no longer count. */
  Set<String> droppedSince(long millis) {
    return droppedMillis.entrySet().stream()
        .filter(drop -> drop.getValue() >= millis)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Removes from points that were written at a time the vectors that have been dropped since. */
  List<ReplicatedPoint> withoutDropped(List<ReplicatedPoint> states, long writtenMillis) {
    var dropped = droppedSince(writtenMillis);
    return dropped.isEmpty()
        ? states
        : states.stream().map(state -> without(state, dropped)).toList();
  }

  private static ReplicatedPoint without(ReplicatedPoint state, Set<String> names) {
    var stamps = state.stamps();
    var vectorStamps = new HashMap<>(stamps.vectors());
    var vectors = new LinkedHashMap<>(state.vectors());
    vectorStamps.keySet().removeAll(names);
    vectors.keySet().removeAll(names);
    return new ReplicatedPoint(
        state.id(),
        new PointWriteTimestamps(
            stamps.existence(), stamps.alive(), stamps.payload(), stamps.keys(), vectorStamps),
        state.payload(),
        vectors);
  }
}
