package io.sampo.cluster.backup.archive;

import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.operation.SchemaOperations;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The deletions of vectors that shards have logged up to a moment, which they did while a peer ran
 * 0.3.0. A deletion makes the vector's earlier values invalid, even if its name was created again.
 *
 * <p>Each shard logs a deletion itself, and only its own log tells exactly what came before it:
 * clocks differ, and one that is behind stamps many writes with the same millisecond.
 *
 * @param current the logs of the shards that the collection has at the moment. The points of any
 *     other shard have moved, so the deletions in all shards apply to them.
 */
record VectorDrops(Map<ShardLog, List<Drop>> byLog, Set<ShardLog> current) {
  static final VectorDrops NONE = new VectorDrops(Map.of(), Set.of());

  record Drop(ShardLog log, String name, Stamp stamp, Instant time) {}

  static VectorDrops of(List<Drop> drops, Collection<ShardLog> current) {
    return new VectorDrops(
        drops.stream().collect(Collectors.groupingBy(Drop::log)), Set.copyOf(current));
  }

  /**
   * Returns the vectors that were deleted after an operation, and whose values in it must be
   * dropped.
   */
  Set<String> after(ShardLog log, FeedOperation operation) {
    return names(
        current.contains(log) ? byLog.getOrDefault(log, List.of()).stream() : all(),
        drop ->
            drop.log().equals(log)
                ? drop.stamp().isAfter(operation.stamp())
                : !drop.time().isBefore(operation.time()));
  }

  /**
   * Returns the vectors that were deleted after the base, and whose values in one of its shards
   * must be dropped.
   *
   * @param isOwn accepts the log of that shard
   * @param inBase the operations of each log that the base has
   */
  Set<String> afterBase(Predicate<ShardLog> isOwn, Function<ShardLog, VersionVector> inBase) {
    boolean hasMoved = current.stream().noneMatch(isOwn);
    return names(
        all(),
        drop ->
            (hasMoved || isOwn.test(drop.log())) && !inBase.apply(drop.log()).has(drop.stamp()));
  }

  private Stream<Drop> all() {
    return byLog.values().stream().flatMap(List::stream);
  }

  private static Set<String> names(Stream<Drop> drops, Predicate<Drop> applies) {
    return drops.filter(applies).map(Drop::name).collect(Collectors.toSet());
  }

  static List<ReplicatedPoint> without(List<ReplicatedPoint> states, Set<String> names) {
    return names.isEmpty()
        ? states
        : states.stream().map(state -> SchemaOperations.without(state, names::contains)).toList();
  }
}
