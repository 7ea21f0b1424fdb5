package io.sampo.cluster.data.recall;

import io.sampo.cluster.api.upkeep.RecallReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What is known of the searches of one vector, either with or without filters. Thread-safe. */
final class RecallSeries {
  /** Searches are tuned in classes of their limit, because a higher limit needs a wider beam. */
  private static final int[] MAX_LIMITS = {20, 60, 200, 1_000};

  static final int MAX_LIMIT = MAX_LIMITS[MAX_LIMITS.length - 1];

  /** Without a target, recall is low below this value. */
  private static final double LOW_RECALL = 0.9;

  /** With a target, recall is low if it is this far below. */
  private static final double TOLERANCE = 0.01;

  /** Searches write the time of their use this rarely, so that they share no changing memory. */
  private static final long USE_PRECISION_NANOS = 1_000_000_000;

  /** The first searches run on cold code, and a cold exact scan beside them would delay them. */
  private static final Duration FIRST_SAMPLE_DELAY = Duration.ofSeconds(2);

  record Key(UUID collection, String vector, boolean filtered) {}

  /** The beam for each class of limits, where 0 means the default. */
  private record Tuning(double target, List<Integer> beams) {}

  private final @Nullable BeamCurve[] curves = new BeamCurve[MAX_LIMITS.length];
  private RecallMean observed = new RecallMean();
  private volatile Tuning tuning = new Tuning(0, Collections.nCopies(MAX_LIMITS.length, 0));
  private volatile long usedNanos;
  private volatile long dueNanos;

  RecallSeries(long nowNanos) {
    usedNanos = nowNanos;
    dueNanos = nowNanos + FIRST_SAMPLE_DELAY.toNanos();
  }

  /** Records a search, and returns true if the series may have another sample. */
  boolean use(long nowNanos) {
    if (nowNanos - usedNanos > USE_PRECISION_NANOS) {
      usedNanos = nowNanos;
    }
    return nowNanos - dueNanos >= 0;
  }

  boolean wasUsedWithin(Duration time, long nowNanos) {
    return nowNanos - usedNanos < time.toNanos();
  }

  void pauseUntil(long nanos) {
    dueNanos = nanos;
  }

  /** Returns the beam for a search with this limit, or 0 for the default. */
  int beam(double target, int limit) {
    var known = tuning;
    return (known.target() == target ? known : tune(target)).beams().get(classOf(limit));
  }

  synchronized void observe(double recall) {
    if (observed.hasShifted()) {
      observed = new RecallMean();
    }
    observed.add(recall);
  }

  /** Adds the result of {@link BeamCurve#measure}. */
  synchronized void learn(int limit, double[] measured) {
    var curve = Objects.requireNonNullElseGet(curves[classOf(limit)], BeamCurve::new);
    curves[classOf(limit)] = curve;
    curve.add(measured);
    tune(tuning.target());
  }

  private synchronized Tuning tune(double target) {
    var beams = new ArrayList<Integer>();
    for (var curve : curves) {
      beams.add(curve == null || target == 0 ? 0 : curve.beamFor(target));
    }
    var next = new Tuning(target, List.copyOf(beams));
    // The samples so far describe searches with other beams.
    if (target != tuning.target() || (isTuned(next) && !isTuned(tuning))) {
      observed = new RecallMean();
    }
    tuning = next;
    return next;
  }

  private static boolean isTuned(Tuning tuning) {
    return tuning.beams().stream().anyMatch(beam -> beam > 0);
  }

  /** Returns the report, or empty before the first sample. */
  synchronized Optional<RecallReport> report(Key key, String collection, double target) {
    var beams = new ArrayList<RecallReport.Beam>();
    for (int limit : MAX_LIMITS) {
      int beam = beam(target, limit);
      if (beam > 0) {
        beams.add(new RecallReport.Beam(limit, beam));
      }
    }
    return observed.samples() == 0
        ? Optional.empty()
        : Optional.of(
            new RecallReport(
                collection,
                key.vector(),
                key.filtered(),
                observed.mean(),
                observed.standardError(),
                observed.samples(),
                target,
                beams,
                isLow(target)));
  }

  private boolean isLow(double target) {
    return observed.samples() >= BeamCurve.MIN_SAMPLES
        && observed.mean() + 2 * observed.standardError()
            < (target > 0 ? target - TOLERANCE : LOW_RECALL);
  }

  private static int classOf(int limit) {
    int index = 0;
    while (limit > MAX_LIMITS[index]) {
      index++;
    }
    return index;
  }
}
