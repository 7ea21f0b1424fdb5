package io.sampo.cluster.api.requests;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A latency histogram with logarithmic buckets. Its quantiles are accurate to 9%. Peers exchange
 * these histograms, so the bucket boundaries are part of the wire format.
 *
 * @param buckets the number of responses by bucket, errors included
 */
public record ResponseLatencyHistogram(int errors, SortedMap<Integer, Integer> buckets) {
  public static final ResponseLatencyHistogram NONE =
      new ResponseLatencyHistogram(0, Collections.emptySortedMap());

  /** The number of histogram buckets, which covers latencies up to two minutes. */
  static final int BUCKETS = 96;

  private static final double FIRST_NANOS = 10_000;
  private static final double LOG_STEP = Math.log(2) / 4;

  static int bucket(long nanos) {
    return Math.clamp(Math.round(Math.log(nanos / FIRST_NANOS) / LOG_STEP), 0, BUCKETS - 1);
  }

  public long total() {
    return buckets.values().stream().mapToLong(Integer::longValue).sum();
  }

  public ResponseLatencyHistogram plus(ResponseLatencyHistogram other) {
    var sum = new TreeMap<>(buckets);
    other.buckets.forEach((bucket, count) -> sum.merge(bucket, count, Integer::sum));
    return new ResponseLatencyHistogram(errors + other.errors, sum);
  }

  /** Returns the latency at quantile {@code share}, or empty if there are no responses. */
  public Optional<Double> quantileMillis(double share) {
    double left = share * total();
    for (var bucket : buckets.entrySet()) {
      left -= bucket.getValue();
      if (left <= 0) {
        return Optional.of(FIRST_NANOS * Math.exp(bucket.getKey() * LOG_STEP) / 1e6);
      }
    }
    return Optional.empty();
  }
}
