package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.VersionVector;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the signs that a cluster was rolled back to a state from before a cursor. Comparing catalog
 * indexes is not enough, because other changes may since have raised the cluster's index beyond the
 * cursor's. Pure.
 */
final class RollbackRules {
  private RollbackRules() {}

  /**
   * Returns true if the collection's entry at this catalog index cannot be a later version of the
   * one that the cursor has seen.
   */
  static boolean hasLostMetadata(FeedCursor cursor, CollectionEntry entry, long index) {
    long vectors = entry.config().versions().version();
    return index < cursor.index()
        || (vectors != cursor.vectorVersion() && vectors <= cursor.index())
        || entry.lastResharding() < cursor.migration().ring()
        || cursor.positions().keySet().stream().anyMatch(log -> isUnknown(log, cursor, entry));
  }

  /**
   * Returns true if the catalog's history cannot have had a log of the cursor. The ids of keyed
   * shards only grow, and never pass to another key. And an incarnation is a catalog index, so the
   * cursor must know each current one that is not after its own index.
   */
  private static boolean isUnknown(ShardLog log, FeedCursor cursor, CollectionEntry entry) {
    if (!entry.hasShard(log.shard())) {
      return log.key() != null && log.shard().value() > entry.lastKeyed();
    }
    var current = FeedPlan.logOf(entry, log.shard());
    return !Objects.equals(current.key(), log.key())
        || (current.incarnation() <= cursor.index() && !cursor.positions().containsKey(current));
  }

  /**
   * Returns the gap of a reader that has seen operations which no replica has. It is a rollback if
   * the peer that wrote them still has the shard but lacks them in its WAL, because a peer logs
   * what it writes. Otherwise that peer's replica was dropped with them, and perhaps added again.
   *
   * @param left the operations that the replicas have
   * @param isLogged tests whether the WAL of a writer's peer has the first of its lost operations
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
   * Returns the gap of a reader that has seen operations which a resharding has not moved. It is a
   * rollback only if their writer's peer is the only one with replicas of the collection. Any other
   * peer's replica may have been dropped with them.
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
