package io.sampo.shard.replication;

import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.TombstonePolicy;
import io.sampo.storage.model.Stamp;
import java.time.Duration;

/**
 * Decides when tombstones may be purged. None are purged while any replica is not Active or while
 * points migrate between shards. Otherwise they are kept long enough for in-flight writes to
 * arrive. Even a shard with one replica keeps them, because a recently removed replica may still
 * deliver older writes. A standby and the target of a restore also keep them for the operations
 * that they still receive.
 */
public record TombstoneRetention(ReplicaSetTracker sets, ClusterMembershipView peers)
    implements TombstonePolicy {
  /** How long tombstones are kept: many times longer than a write takes to reach all replicas. */
  private static final Duration RETENTION = Duration.ofMinutes(10);

  @Override
  public long purgeBefore(ReplicaId replica, long nowMillis) {
    return Math.min(
        sets.retainedFrom(replica).orElse(Long.MAX_VALUE), ownWritesBefore(replica, nowMillis));
  }

  /** Returns this policy with a retention that no step of the clock shortens. */
  public TombstonePolicy ignoringSteps(ClusterClock clock) {
    return (replica, nowMillis) -> purgeBefore(replica, nowMillis - clock.leadMillis(RETENTION));
  }

  private long ownWritesBefore(ReplicaId replica, long nowMillis) {
    if (sets.movesPoints(replica)) {
      return Long.MIN_VALUE;
    }
    var states = sets.of(replica).states();
    if (states.size() == 1 && peers.known().size() == 1) {
      return Long.MAX_VALUE;
    }
    return states.values().stream().allMatch(ReplicaState.ACTIVE::equals)
        ? (nowMillis - RETENTION.toMillis()) << Stamp.COUNTER_BITS
        : Long.MIN_VALUE;
  }
}
