package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.VersionVector;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the signs that a cluster has returned to an older state than a cursor's, as on older
 * volumes. Its catalog index may have passed the cursor's since, by other changes. Pure.
 */
final class RollbackRules {
  private RollbackRules() {}

  /** Returns true if the entry at this index cannot descend from the one that the cursor saw. */
  static boolean hasLostMetadata(FeedCursor cursor, CollectionEntry entry, long index) {
    long vectors = entry.config().versions().version();
    return index < cursor.index()
        || (vectors != cursor.vectorVersion() && vectors <= cursor.index())
        || entry.lastResharding() < cursor.migration().ring()
        || cursor.positions().keySet().stream().anyMatch(log -> isUnknown(log, cursor, entry));
  }

  /** The ids of a key's shards are never reused, and an incarnation is a catalog index. */
  private static boolean isUnknown(ShardLog log, FeedCursor cursor, CollectionEntry entry) {
    if (!entry.hasShard(log.shard())) {
      return log.key() != null && log.shard().value() > entry.lastKeyed();
    }
    var current = FeedPlan.logOf(entry, log.shard());
    return !Objects.equals(current.key(), log.key())
        || (current.incarnation() <= cursor.index() && !cursor.positions().containsKey(current));
  }

  /**
   * Returns the gap of a reader that has seen operations which no replica has. A peer logs what it
   * writes, so it was rolled back if it still has the shard, but not these operations in its WAL.
   * Otherwise its replica was dropped, and perhaps added again.
   *
   * @param isLogged tests whether a writer's WAL has its first lost operation
   */
  static Gap ofLoss(
      CollectionEntry entry,
      ShardLog log,
      VersionVector seen,
      VersionVector left,
      Predicate<VersionVector.Clock> isLogged) {
    return writersOfLost(seen, left)
            .filter(writer -> entry.stateAt(writer.peer(), log.shard()).isPresent())
            .anyMatch(isLogged.negate())
        ? Gap.ofLostWrites(log)
        : Gap.ofLoss(log);
  }

  /**
   * Returns the gap of a reader that has seen operations which a resharding has not migrated. Their
   * writer may have been dropped and have a new replica by now, unless it is the only host.
   */
  static Gap ofUnmigrated(
      CollectionEntry entry, ShardLog log, VersionVector seen, VersionVector migrated) {
    var hosts = entry.replicasByPeer().keySet();
    return writersOfLost(seen, migrated)
            .anyMatch(writer -> hosts.equals(Set.of(writer.peer().value())))
        ? Gap.ofLostWrites(log)
        : Gap.ofLoss(log);
  }

  private static Stream<VersionVector.Clock> writersOfLost(VersionVector seen, VersionVector left) {
    return seen.clocks().keySet().stream().filter(clock -> !left.of(clock).covers(seen.of(clock)));
  }
}
