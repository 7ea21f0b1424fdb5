package io.sampo.cluster.resharding;

import io.sampo.cluster.catalog.ReshardingStage;
import java.time.Duration;

/** The reaction to a failed resharding stage. */
sealed interface AfterFailure {
  /** Retry the stage after a backoff. */
  record Again(Duration pause) implements AfterFailure {}

  /** Return to the migration stage, which unblocks writes, and retry the handover later. */
  record Back() implements AfterFailure {}

  /** Abort the resharding. */
  record GiveUp() implements AfterFailure {}

  /** Consecutive failures before resharding is aborted; several minutes at the maximum backoff. */
  int MOST_FAILURES = 40;

  Duration FIRST_PAUSE = Duration.ofMillis(250);
  Duration LAST_PAUSE = Duration.ofSeconds(10);

  /**
   * The retry interval after the ring switch. It is short because reads miss late writes from a
   * partitioned replica until they are forwarded.
   */
  Duration FORWARDING_PAUSE = Duration.ofMillis(500);

  /** The retry interval while writes are blocked. */
  Duration SHORT_PAUSE = Duration.ofMillis(50);

  /**
   * Decides the reaction. Once the read ring is committed, resharding cannot be aborted and is
   * retried indefinitely.
   *
   * @param failures consecutive failures including this one; returning to an earlier stage does not
   *     reset the count
   */
  static AfterFailure of(ReshardingStage stage, int failures) {
    return switch (stage) {
      case MIGRATING_POINTS -> failures < MOST_FAILURES ? new Again(pause(failures)) : new GiveUp();
      case HANDING_OVER -> failures < MOST_FAILURES ? new Back() : new GiveUp();
      case READ_HASH_RING_COMMITTED -> new Again(SHORT_PAUSE);
      case WRITE_HASH_RING_COMMITTED -> new Again(FORWARDING_PAUSE);
      case ABORTING -> new Again(pause(failures));
    };
  }

  /** Returns the exponential backoff after that many failures. */
  static Duration pause(int failures) {
    long millis = FIRST_PAUSE.toMillis() << Math.min(failures - 1, 10);
    return millis < LAST_PAUSE.toMillis() ? Duration.ofMillis(millis) : LAST_PAUSE;
  }
}
