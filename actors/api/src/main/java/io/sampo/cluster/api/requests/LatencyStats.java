package io.sampo.cluster.api.requests;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Latency statistics and histogram of one kind of operation.
 *
 * @param count the number of operations, including failed ones
 * @param failures the number of failed operations
 * @param minMicros the minimum latency; 0 without operations
 * @param maxMicros the maximum latency; 0 without operations
 * @param totalMicros the sum of all latencies
 * @param last the time of the latest operation
 * @param upTo the cumulative count for each of {@link #LIMITS_SECONDS}
 */
public record LatencyStats(
    long count,
    long failures,
    long minMicros,
    long maxMicros,
    long totalMicros,
    Optional<Instant> last,
    List<Long> upTo) {

  /** The upper bounds of the histogram buckets, excluding the overflow bucket. */
  public static final List<Double> LIMITS_SECONDS =
      List.of(0.001, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 1.0, 5.0, 10.0, 50.0);

  /** Empty statistics, with no operations recorded. */
  public static final LatencyStats NONE =
      new LatencyStats(
          0, 0, 0, 0, 0, Optional.empty(), Collections.nCopies(LIMITS_SECONDS.size(), 0L));

  public LatencyStats {
    upTo = List.copyOf(upTo);
  }

  /** Returns the mean latency, or 0 without operations. */
  public double avgMicros() {
    return count == 0 ? 0 : (double) totalMicros / count;
  }
}
