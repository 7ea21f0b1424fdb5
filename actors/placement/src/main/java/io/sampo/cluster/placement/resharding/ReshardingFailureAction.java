package io.sampo.cluster.placement.resharding;

import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.runtime.Backoff;
import java.time.Duration;

/** The reaction to a failed resharding stage. */
sealed interface ReshardingFailureAction {
  /** Retry the stage after a backoff. */
  record Retry(Duration pause) implements ReshardingFailureAction {}

  /**
   * Go back to the stage that copies points, which unblocks client writes. The switch to the new
   * hash ring is retried later.
   */
  record ResumeMigration() implements ReshardingFailureAction {}

  record Abort() implements ReshardingFailureAction {}

  /**
   * The number of consecutive failures after which resharding is aborted. With backoff, reaching it
   * takes several minutes.
   */
  int MAX_FAILURES = 40;

  Backoff BACKOFF = Backoff.ofMillis(250, 10_000);

  /**
   * The retry interval after reads have switched to the new hash ring. It is short because writes
   * left on a partitioned source replica stay invisible until a retry migrates them.
   */
  Duration FORWARDING_PAUSE = Duration.ofMillis(500);

  /** The retry interval while writes are blocked. */
  Duration SHORT_PAUSE = Duration.ofMillis(50);

  /**
   * Decides how to handle a failed resharding stage. After reads have switched to the new hash
   * ring, resharding cannot be aborted and is retried indefinitely.
   *
   * @param failures consecutive failures including this one; returning to an earlier stage does not
   *     reset the count
   */
  static ReshardingFailureAction of(ReshardingStage stage, int failures) {
    return switch (stage) {
      case MIGRATING_POINTS ->
          failures < MAX_FAILURES ? new Retry(BACKOFF.after(failures)) : new Abort();
      case HANDING_OVER -> failures < MAX_FAILURES ? new ResumeMigration() : new Abort();
      case READ_HASH_RING_COMMITTED -> new Retry(SHORT_PAUSE);
      case WRITE_HASH_RING_COMMITTED -> new Retry(FORWARDING_PAUSE);
      case ABORTING -> new Retry(BACKOFF.after(failures));
    };
  }
}
