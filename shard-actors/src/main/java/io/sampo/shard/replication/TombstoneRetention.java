package io.sampo.shard.replication;

import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.TombstonePolicy;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Stamp;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when tombstones may be purged. None are purged while a replica is out of sync or while
 * points migrate between shards. Otherwise they are kept long enough for in-flight writes to
 * arrive. Even a shard with one replica keeps them, because a recently removed replica may still
 * deliver older writes. A standby and the target of a restore also keep them for the operations
 * that they still receive, and a shard with Listeners until those {@linkplain ListenerWatermarks
 * have caught up}. Thread-safe.
 */
public record TombstoneRetention(
    ReplicaSetTracker sets, ClusterMembershipView peers, ListenerWatermarks listeners)
    implements TombstonePolicy {
  /** How long tombstones are kept: many times longer than a write takes to reach all replicas. */
  private static final Duration RETENTION = Duration.ofMinutes(10);

  @Override
  public long purgeBefore(ReplicaId replica, long nowMillis) {
    var set = sets.of(replica);
    long hlt =
        Math.min(
            sets.committed().retainedFrom(replica.collection()).orElse(Long.MAX_VALUE),
            ownWritesBefore(replica, set, nowMillis));
    return hlt > Long.MIN_VALUE && hasListener(set) ? listeners.limit(replica, hlt) : hlt;
  }

  /** Returns this policy with a retention that no step of the clock shortens. */
  public TombstonePolicy ignoringSteps(ClusterClock clock) {
    return (replica, nowMillis) -> purgeBefore(replica, nowMillis - clock.leadMillis(RETENTION));
  }

  /**
   * Tells an operator why the local replica keeps tombstones beyond their retention, if it does.
   */
  public Optional<String> hold(ReplicaId replica) {
    var set = sets.of(replica);
    if (sets.movesPoints(replica)) {
      return Optional.of("points are moving between shards");
    }
    return firstOutOfSync(set)
        .map(peer ->
            "the replica on peer %s is %s"
                .formatted(peer, sets.treated(replica, peer).orElse(ReplicaState.DEAD).label()))
        .or(() ->
            listeners
                .awaited(replica)
                .filter(peer -> hasListener(set) && set.states().containsKey(peer))
                .map("peer %s is down or behind"::formatted))
        .or(() ->
            sets.committed().retainedFrom(replica.collection()).isPresent()
                ? Optional.of("a restore or a standby link may still deliver older writes")
                : Optional.empty());
  }

  private long ownWritesBefore(ReplicaId replica, ReplicaSet set, long nowMillis) {
    if (sets.movesPoints(replica)) {
      return Long.MIN_VALUE;
    }
    if (set.states().size() == 1 && peers.known().size() == 1) {
      return Long.MAX_VALUE;
    }
    return firstOutOfSync(set).isEmpty()
        ? (nowMillis - RETENTION.toMillis()) << Stamp.COUNTER_BITS
        : Long.MIN_VALUE;
  }

  /**
   * A disabled replica counts, because without a majority it stays Active however much it lacks.
   */
  private static Optional<PeerId> firstOutOfSync(ReplicaSet set) {
    return set.states().entrySet().stream()
        .filter(replica ->
            !(replica.getValue() == ReplicaState.ACTIVE || set.isListening(replica.getKey()))
                || !set.isEnabled(replica.getKey()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private static boolean hasListener(ReplicaSet set) {
    return set.states().containsValue(ReplicaState.LISTENER);
  }
}
