package io.sampo.cluster.placement.recovery;

import io.sampo.runtime.Backoff;
import io.sampo.storage.model.PeerId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Exponential backoff between recovery attempts of a replica. It is held in memory only and resets
 * once the replica is in sync. Not thread-safe.
 */
final class RecoveryBackoff {
  private static final Backoff BACKOFF = Backoff.ofMillis(500, 30_000);

  private final LongSupplier nanoTime;
  private final Map<PeerId, Attempts> attempts = new HashMap<>();

  private record Attempts(int count, long nextNanos) {}

  RecoveryBackoff(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns true if the backoff after the last attempt has elapsed. */
  boolean isOver(PeerId to) {
    var last = attempts.get(to);
    return last == null || last.nextNanos() - nanoTime.getAsLong() <= 0;
  }

  /** Records the start of a recovery attempt and doubles the backoff. */
  void started(PeerId to) {
    attempts.compute(
        to,
        (_, last) -> {
          int count = last == null ? 1 : last.count() + 1;
          return new Attempts(count, nanoTime.getAsLong() + BACKOFF.after(count).toNanos());
        });
  }

  /** Resets the backoff of all replicas except the given ones. */
  void follow(Set<PeerId> incomplete) {
    attempts.keySet().retainAll(incomplete);
  }
}
