package io.sampo.cluster.api.upkeep;

import java.util.OptionalInt;

/** Memory and disk usage in percent; empty if the platform does not report it. */
public record ResourceUsage(OptionalInt memory, OptionalInt disk) {
  public static final ResourceUsage UNKNOWN =
      new ResourceUsage(OptionalInt.empty(), OptionalInt.empty());

  /** Returns the percentage, rounded down and capped at 100. */
  public static OptionalInt percent(long used, long all) {
    return all <= 0
        ? OptionalInt.empty()
        : OptionalInt.of((int) Math.min(100, (long) (100.0 * used / all)));
  }
}
