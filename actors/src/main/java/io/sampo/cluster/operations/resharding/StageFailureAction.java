package io.sampo.cluster.operations.resharding;

import io.sampo.cluster.control.catalog.ReshardingStage;
import java.time.Duration;

/** The reaction to a failed resharding stage. */
sealed interface StageFailureAction {
  /** Retry the stage after a backoff. */
  record Retry(Duration pause) implements StageFailureAction {}

  /** Return to the migration stage, which unblocks writes, and retry the handover later. */
  record ResumeMigration() implements StageFailureAction {}

  /** Abort the resharding. */
  record Abort() implements StageFailureAction {}

  /** Consecutive failures before resharding is aborted; several minutes at the maximum backoff. */
  int MAX_FAILURES = 40;

  Duration INITIAL_BACKOFF = Duration.ofMillis(250);
  Duration MAX_BACKOFF = Duration.ofSeconds(10);

  /**
   * The retry interval once reads use the new hash ring. It is short because reads miss late writes
   * from a partitioned replica until they are forwarded to the new shard.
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
  static StageFailureAction of(ReshardingStage stage, int failures) {
    return switch (stage) {
      case MIGRATING_POINTS -> failures < MAX_FAILURES ? new Retry(pause(failures)) : new Abort();
      case HANDING_OVER -> failures < MAX_FAILURES ? new ResumeMigration() : new Abort();
      case READ_HASH_RING_COMMITTED -> new Retry(SHORT_PAUSE);
      case WRITE_HASH_RING_COMMITTED -> new Retry(FORWARDING_PAUSE);
      case ABORTING -> new Retry(pause(failures));
    };
  }

  /** Returns the exponential backoff after that many failures. */
  static Duration pause(int failures) {
    long millis = INITIAL_BACKOFF.toMillis() << Math.min(failures - 1, 10);
    return millis < MAX_BACKOFF.toMillis() ? Duration.ofMillis(millis) : MAX_BACKOFF;
  }
}
