package io.sampo.cluster.api.requests;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** Records latencies in a histogram. Thread-safe and lock-free. */
public final class DurationRecorder {
  private static final long[] LIMITS_MICROS =
      LatencyStats.LIMITS_SECONDS.stream().mapToLong(limit -> Math.round(limit * 1e6)).toArray();

  // The positions in `values` that follow the buckets: one per limit, and one for the overflow.
  private static final int FAILURES = LIMITS_MICROS.length + 1;
  private static final int TOTAL_MICROS = FAILURES + 1;
  private static final int MIN_MICROS = FAILURES + 2;
  private static final int MAX_MICROS = FAILURES + 3;

  private final InstantSource clock;

  /** One array, since a node has recorders for each collection and each remote replica. */
  private final AtomicLongArray values = new AtomicLongArray(MAX_MICROS + 1);

  private volatile long lastMillis;

  public DurationRecorder(InstantSource clock) {
    this.clock = clock;
    values.set(MIN_MICROS, Long.MAX_VALUE);
  }

  public void record(long nanos, boolean succeeded) {
    long micros = Math.max(0, TimeUnit.NANOSECONDS.toMicros(nanos));
    values.addAndGet(TOTAL_MICROS, micros);
    if (micros < values.get(MIN_MICROS)) {
      values.accumulateAndGet(MIN_MICROS, micros, Math::min);
    }
    if (micros > values.get(MAX_MICROS)) {
      values.accumulateAndGet(MAX_MICROS, micros, Math::max);
    }
    if (!succeeded) {
      values.incrementAndGet(FAILURES);
    }
    lastMillis = clock.millis();
    values.incrementAndGet(bucket(micros));
  }

  private static int bucket(long micros) {
    int bucket = 0;
    while (bucket < LIMITS_MICROS.length && micros > LIMITS_MICROS[bucket]) {
      bucket++;
    }
    return bucket;
  }

  /** Returns the statistics so far. Concurrent recordings may be only partly included. */
  public LatencyStats durations() {
    List<Long> upTo = new ArrayList<>();
    long count = 0;
    for (int i = 0; i < LIMITS_MICROS.length; i++) {
      count += values.get(i);
      upTo.add(count);
    }
    count += values.get(LIMITS_MICROS.length);
    return new LatencyStats(
        count,
        values.get(FAILURES),
        count == 0 ? 0 : values.get(MIN_MICROS),
        values.get(MAX_MICROS),
        values.get(TOTAL_MICROS),
        count == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(lastMillis)),
        upTo);
  }
}
