package io.sampo.cluster.backup.restore;

import io.sampo.runtime.Backoff;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Optional;

/**
 * The failed attempts at one step of a restore. A step waits about an hour for peers and replicas
 * that are unavailable, and tolerates other transient errors for about half a minute.
 */
record RestoreRetries(int waits, int failures) {
  static final RestoreRetries NONE = new RestoreRetries(0, 0);

  static final int MAX_WAITS = 720;
  static final int MAX_FAILURES = 9;
  private static final Backoff BACKOFF = Backoff.ofMillis(100, 5_000);

  /** Counts an error; empty if the restore must fail. */
  Optional<RestoreRetries> after(Rejection error, boolean isAnyPeerDown) {
    if (!error.isTransient() && !(error instanceof Rejection.Precondition)) {
      return Optional.empty();
    }
    var next =
        isAnyPeerDown || error instanceof Rejection.ShardUnavailable
            ? new RestoreRetries(waits + 1, failures)
            : new RestoreRetries(waits, failures + 1);
    return Optional.of(next).filter(_ -> next.waits <= MAX_WAITS && next.failures <= MAX_FAILURES);
  }

  /** Returns the time until the next attempt. */
  Duration pause() {
    return BACKOFF.after(waits + failures + 1);
  }
}
