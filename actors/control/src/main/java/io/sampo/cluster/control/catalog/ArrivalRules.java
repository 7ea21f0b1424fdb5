package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a peer's <i>arrivals</i> between two catalogs, however far apart. An arrival is a change
 * after which a replica must have points that no client has written to it: the end of a transfer, a
 * resharding, a restore, a fork or a tenant's move. A replica without one began empty.
 */
public final class ArrivalRules {
  private ArrivalRules() {}

  /** What has happened to a replica that holds its shard. */
  public enum Change {
    /** An arrival of the writes that it had missed, from a replica that keeps them. */
    CAUGHT_UP,
    /** Any other arrival. */
    FILLED,
    /** No arrival, but another in-sync replica is gone, from which it may have caught up. */
    SOURCE_REMOVED
  }

  /** Returns what has happened to the peer's replicas of one collection. */
  public static Map<ReplicaId, Change> find(CollectionChange change, PeerId peer) {
    var after = change.after();
    if (after == null || !after.isOn(peer.value())) {
      return Map.of();
    }
    var found = new HashMap<ReplicaId, Change>();
    for (var shard : change.shardsAffectedBy(one -> List.of(one.readRing(), endedRestore(one)))) {
      if (after.stateAt(peer, shard).filter(ReplicaState::holdsData).isPresent()) {
        find(change.before(), after, shard, peer)
            .ifPresent(kind -> found.put(after.replica(shard), kind));
      }
    }
    return found;
  }

  private static Optional<Change> find(
      @Nullable CollectionEntry before, CollectionEntry after, ShardId shard, PeerId peer) {
    if (before == null || !before.hasShard(shard)) {
      boolean isForked =
          before == null && after.restore() != null && after.restore().fork().isPresent();
      return isForked || after.epochsOf(shard).incarnation() > 0
          ? Optional.of(Change.FILLED)
          : Optional.empty();
    }
    if (hasGainedPoints(before, after, shard)) {
      return Optional.of(Change.FILLED);
    }
    boolean hasLostSource =
        before
            .holders(shard, ReplicaState::isActive)
            .anyMatch(other -> after.stateAt(other, shard).isEmpty());
    if (before
        .stateAt(peer, shard)
        .filter(state -> state.holdsData() || state == ReplicaState.INITIALIZING)
        .isPresent()) {
      return hasLostSource ? Optional.of(Change.SOURCE_REMOVED) : Optional.empty();
    }
    boolean isDelta =
        before.isFilled(shard, peer) && !before.fullTransferTargets(shard).contains(peer);
    return Optional.of(isDelta && !hasLostSource ? Change.CAUGHT_UP : Change.FILLED);
  }

  /** Returns true if a restore or a resharding has brought points to all replicas of a shard. */
  private static boolean hasGainedPoints(
      CollectionEntry before, CollectionEntry after, ShardId shard) {
    long incarnation = after.epochsOf(shard).incarnation();
    if (incarnation != before.epochsOf(shard).incarnation()
        || (endedRestore(after) > endedRestore(before) && incarnation >= endedRestore(after))) {
      return true;
    }
    if (before.readRing() == after.readRing()) {
      return false;
    }
    var former = owners(before, shard);
    var current = owners(after, shard);
    return current.contains(shard) && (!former.contains(shard) || !current.containsAll(former));
  }

  /** Returns the shards that own points in the read ring of this shard's key. */
  private static Set<ShardId> owners(CollectionEntry entry, ShardId shard) {
    var owners = new HashSet<>(ReshardingRules.shards(entry, entry.keyOf(shard).orElse(null)));
    var resharding = entry.resharding();
    if (resharding != null && resharding.up() != resharding.stage().readsUseNewRing()) {
      resharding.shards().forEach(owners::remove);
    }
    return owners;
  }

  /** Returns the index at which the last restore started if it has ended, and otherwise 0. */
  private static long endedRestore(CollectionEntry entry) {
    var restore = entry.restore();
    return restore == null || restore.stage().isRunning() ? 0 : restore.started();
  }
}
