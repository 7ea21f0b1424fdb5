package io.sampo.cluster.placement.recovery;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Records when each replica of a shard was first seen Dead. Recovery starts only after the
 * replica's peer has sent a newer heartbeat, because a crashed peer still counts as alive for a
 * short time. Not thread-safe.
 */
final class DeadReplicaTracker {
  private final LongSupplier nanoTime;
  private final Map<PeerId, Long> sinceNanos = new HashMap<>();

  DeadReplicaTracker(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records the replicas that are Dead now and forgets all others. */
  void follow(Set<PeerId> dead) {
    sinceNanos.keySet().retainAll(dead);
    dead.forEach(peer -> sinceNanos.putIfAbsent(peer, nanoTime.getAsLong()));
  }

  /**
   * Returns true if the peer has sent a heartbeat since its replica was first seen Dead.
   *
   * @param silence the time since its last heartbeat
   */
  boolean hasHeartbeatSinceDead(PeerId peer, Duration silence) {
    var since = sinceNanos.get(peer);
    return since != null && nanoTime.getAsLong() - since > silence.toNanos();
  }
}
