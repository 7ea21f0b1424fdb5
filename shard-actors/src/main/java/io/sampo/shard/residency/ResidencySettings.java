package io.sampo.shard.residency;

import java.time.Duration;

/**
 * When a peer closes replicas. Memory pressure shortens the idle time.
 *
 * @param idle the time without requests after which a replica closes; zero for never
 * @param maxOpen the number of open replicas, which is exceeded only while none of them can close
 */
public record ResidencySettings(Duration idle, int maxOpen) {
  /** Keeps replicas open while memory lasts. */
  public static final ResidencySettings UNLIMITED =
      new ResidencySettings(Duration.ZERO, Integer.MAX_VALUE);

  public ResidencySettings {
    if (idle.isNegative() || maxOpen < 1) {
      throw new IllegalArgumentException(
          "the idle time must not be negative, and one replica must fit");
    }
  }
}
