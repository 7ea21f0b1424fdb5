package io.sampo.cluster.data.recall;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Recall as a function of the beam, from searches that were run at many beams. Not thread-safe. */
final class BeamCurve {
  /** Beams from 8 to 2,048, each a quarter wider than the one before. */
  private static final int[] BEAMS =
      IntStream.rangeClosed(0, 24).map(i -> (int) Math.round(8 * Math.pow(2, i / 3.0))).toArray();

  static final int MIN_SAMPLES = 50;

  /** With this margin in standard errors, nine of ten chosen beams meet the target. */
  private static final double MARGIN = 1.28;

  /** Few samples underestimate the variance, so one bad search with this loss is assumed. */
  private static final double UNSEEN_LOSS = 0.25;

  /** If the target is out of reach, a wider beam is not worth less than this gain. */
  private static final double MIN_GAIN = 0.002;

  /**
   * If misses fall by a larger factor between two beams, a scan has replaced the graph search
   * somewhere between them, so that recall cannot be interpolated.
   */
  private static final double MAX_STEP = 2;

  private RecallMean[] recalls = newRecalls();

  private static RecallMean[] newRecalls() {
    return Stream.generate(RecallMean::new).limit(BEAMS.length).toArray(RecallMean[]::new);
  }

  /**
   * Runs one search at growing beams until it misses nothing, and returns its recall at each beam.
   * Beams up to the limit all act like the limit.
   */
  static double[] measure(int limit, IntToDoubleFunction recallAt) {
    var measured = new double[BEAMS.length];
    for (int i = 0; i < BEAMS.length; i++) {
      boolean isKnown = i > 0 && (measured[i - 1] == 1 || BEAMS[i] <= limit);
      measured[i] = isKnown ? measured[i - 1] : recallAt.applyAsDouble(BEAMS[i]);
    }
    return measured;
  }

  /** Adds the result of {@link #measure}. Starts over if the data or the queries have changed. */
  void add(double[] measured) {
    for (int i = 0; i < BEAMS.length; i++) {
      recalls[i].add(measured[i]);
    }
    // The narrowest beam reacts most to a change, and least to a single hard query.
    if (recalls[0].hasShifted()) {
      recalls = newRecalls();
    }
  }

  /** Returns the narrowest beam that meets the target, or 0 while there are too few samples. */
  int beamFor(double target) {
    if (recalls[0].samples() < MIN_SAMPLES) {
      return 0;
    }
    var bounds = Arrays.stream(recalls).mapToDouble(BeamCurve::lowerBound).toArray();
    double best = Arrays.stream(bounds).max().orElseThrow();
    double wanted = best >= target ? target : best - MIN_GAIN;
    int first = 0;
    while (bounds[first] < wanted) {
      first++;
    }
    if (first == 0 || 1 - recalls[first - 1].mean() > MAX_STEP * (1 - recalls[first].mean())) {
      return BEAMS[first];
    }
    double part = (wanted - bounds[first - 1]) / (bounds[first] - bounds[first - 1]);
    return (int) Math.ceil(BEAMS[first - 1] + part * (BEAMS[first] - BEAMS[first - 1]));
  }

  private static double lowerBound(RecallMean recall) {
    return recall.mean() - MARGIN * recall.standardError() - UNSEEN_LOSS / recall.samples();
  }
}
