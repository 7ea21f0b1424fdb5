package io.sampo.cluster.data.recall;

/** The mean of recent recall samples. Older ones fade exponentially. Not thread-safe. */
final class RecallMean {
  /** At a recall of 0.98, this many samples have a standard error of about 0.002. */
  private static final int WINDOW = 1_000;

  private static final int RECENT_WINDOW = 50;
  private static final double MIN_SHIFT = 0.01;
  private static final int SHIFT_DEVIATIONS = 4;

  private int samples;
  private double mean;
  private double variance;
  private double recentMean;

  void add(double recall) {
    samples = Math.min(samples + 1, WINDOW);
    double difference = recall - mean;
    mean += difference / samples;
    variance += (difference * (recall - mean) - variance) / samples;
    recentMean += (recall - recentMean) / Math.min(samples, RECENT_WINDOW);
  }

  /** Returns the number of samples, up to the size of the window. */
  int samples() {
    return samples;
  }

  double mean() {
    return mean;
  }

  double standardError() {
    return samples == 0 ? 0 : Math.sqrt(variance / samples);
  }

  /** Returns true if chance does not explain the last samples, as after a change of the index. */
  boolean hasShifted() {
    double recentError = Math.sqrt(variance / (2 * RECENT_WINDOW));
    return Math.abs(recentMean - mean) > MIN_SHIFT + SHIFT_DEVIATIONS * recentError;
  }
}
