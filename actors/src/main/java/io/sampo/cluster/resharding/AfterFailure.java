package io.sampo.cluster.resharding;

import io.sampo.cluster.catalog.ReshardingStage;
import java.time.Duration;

/** What follows when the work of a stage has failed. */
sealed interface AfterFailure {
  /** It is done again after a pause. */
  record Again(Duration pause) implements AfterFailure {}

  /** Writes go on as before, and the points are handed over later. */
  record Back() implements AfterFailure {}

  /** The resharding is given up. */
  record GiveUp() implements AfterFailure {}

  /** So many in a row, with the longest pauses for some minutes. */
  int MOST_FAILURES = 40;

  Duration FIRST_PAUSE = Duration.ofMillis(250);
  Duration LAST_PAUSE = Duration.ofSeconds(10);

  /** Meanwhile reads miss what a replica that was cut off has just brought for moved points. */
  Duration FORWARDING_PAUSE = Duration.ofMillis(500);

  /** Writes wait meanwhile. */
  Duration SHORT_PAUSE = Duration.ofMillis(50);

  /**
   * The rule. What has been handed over cannot be given up, and is tried for ever.
   *
   * @param failures in a row, this one among them; going back does not end the row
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

  /** Longer after each. */
  static Duration pause(int failures) {
    long millis = FIRST_PAUSE.toMillis() << Math.min(failures - 1, 10);
    return millis < LAST_PAUSE.toMillis() ? Duration.ofMillis(millis) : LAST_PAUSE;
  }
}
