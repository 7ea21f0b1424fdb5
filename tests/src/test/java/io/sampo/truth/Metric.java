package io.sampo.truth;

import java.util.function.DoubleBinaryOperator;

/** Distance metrics, with naive double-precision reference implementations. */
public enum Metric {
  COSINE("Cosine", true, 1e-6),
  DOT("Dot", true, 1e-6),
  EUCLID("Euclid", false, 1e-6),
  MANHATTAN("Manhattan", false, 1e-5);

  /** Rounding error of ground-truth scores, which have six decimals. */
  private static final double ROUNDING = 5e-7;

  private final String wireName;
  private final boolean largeIsGood;
  private final double tolerance;

  Metric(String wireName, boolean largeIsGood, double tolerance) {
    this.wireName = wireName;
    this.largeIsGood = largeIsGood;
    this.tolerance = tolerance + ROUNDING;
  }

  String wireName() {
    return wireName;
  }

  /** Returns the allowed deviation from a ground-truth score. */
  double tolerance() {
    return tolerance;
  }

  /** Compares two scores so that the better one sorts first. */
  int compare(double one, double other) {
    return largeIsGood ? Double.compare(other, one) : Double.compare(one, other);
  }

  /** Returns the score as the API reports it. */
  double score(float[] one, float[] other) {
    return switch (this) {
      case DOT -> dot(one, other);
      case COSINE -> {
        var length = Math.sqrt(dot(one, one) * dot(other, other));
        yield length == 0 ? 0 : dot(one, other) / length;
      }
      case EUCLID -> Math.sqrt(sum(one, other, (a, b) -> (a - b) * (a - b)));
      case MANHATTAN -> sum(one, other, (a, b) -> Math.abs(a - b));
    };
  }

  private static double dot(float[] one, float[] other) {
    return sum(one, other, (a, b) -> a * b);
  }

  private static double sum(float[] one, float[] other, DoubleBinaryOperator term) {
    var sum = 0.0;
    for (var i = 0; i < one.length; i++) {
      sum += term.applyAsDouble(one[i], other[i]);
    }
    return sum;
  }
}
