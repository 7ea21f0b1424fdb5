package io.sampo.cluster.operations.recovery;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Tracks since when each replica of a shard has been Dead. A killed peer still counts as alive for
 * a while, so recovery waits for a heartbeat sent after the replica became Dead. Not thread-safe.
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
  boolean wasSeenBefore(PeerId peer, Duration silence) {
    var since = sinceNanos.get(peer);
    return since != null && nanoTime.getAsLong() - since > silence.toNanos();
  }
}
