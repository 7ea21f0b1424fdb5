package io.sampo.bench;

import java.util.ArrayList;
import java.util.List;

/** The per-round samples of one measurement, and their limits. */
final class MeasurementSeries {
  private final String what;
  private final String unit;
  private final double medianLimit;
  private final double worstLimit;
  private final List<Double> stats = new ArrayList<>();

  /**
   * Creates an empty series.
   *
   * @param worstLimit infinite if only the median has a limit
   */
  MeasurementSeries(String what, String unit, double medianLimit, double worstLimit) {
    this.what = what;
    this.unit = unit;
    this.medianLimit = medianLimit;
    this.worstLimit = worstLimit;
  }

  void add(double figure) {
    stats.add(figure);
  }

  void addSecondsSince(long nanos) {
    add((System.nanoTime() - nanos) / 1e9);
  }

  /** Prints one line: median, worst case, limits, and whether the limits are met. */
  void print() {
    var sorted = stats.stream().sorted().toList();
    if (sorted.isEmpty()) {
      System.out.printf("%-62s no figures%n", what);
      return;
    }
    double median = sorted.get((sorted.size() - 1) / 2);
    double worst = sorted.getLast();
    boolean kept = median <= medianLimit && worst <= worstLimit;
    System.out.printf(
        "%-62s n %3d  median %7.2f %s (limit %s), worst %7.2f %s (limit %s)  %s%n",
        what,
        sorted.size(),
        median,
        unit,
        limit(medianLimit),
        worst,
        unit,
        limit(worstLimit),
        kept ? "kept" : "OVER");
  }

  private static String limit(double limit) {
    return Double.isInfinite(limit) ? "none" : "%.1f".formatted(limit);
  }
}
