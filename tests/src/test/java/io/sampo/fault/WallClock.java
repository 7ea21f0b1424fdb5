package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

/** Translates the times with which peers stamp writes and backups to those of a history. */
final class WallClock {
  /** Covers the rounding of times to milliseconds. */
  private static final long ROUNDING_NANOS = Duration.ofMillis(2).toNanos();

  /** Bounds of the monotonic clock minus the wall clock. */
  private final LongSummaryStatistics offset = new LongSummaryStatistics();

  /** Compares the two clocks, which must happen before and after the times that are translated. */
  void compare() {
    long before = System.nanoTime();
    long wall = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    offset.accept(before - wall);
    offset.accept(System.nanoTime() - wall);
  }

  long earliestNanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis) + offset.getMin() - ROUNDING_NANOS;
  }

  long latestNanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis) + offset.getMax() + ROUNDING_NANOS;
  }

  long earliestMillis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos - offset.getMax());
  }

  static long millis(JsonNode time) {
    return Instant.parse(time.asText()).toEpochMilli();
  }
}
