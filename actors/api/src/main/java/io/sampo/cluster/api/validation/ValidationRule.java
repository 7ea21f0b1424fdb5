package io.sampo.cluster.api.validation;

@FunctionalInterface
public interface ValidationRule<T> {
  void check(ValidationErrors violations, String path, T value);

  static ValidationRule<Long> atLeast(long min) {
    return (violations, path, value) -> violations.atLeast(path, value, min);
  }

  static ValidationRule<Integer> atLeast(int min) {
    return (violations, path, value) -> violations.atLeast(path, value, min);
  }

  static ValidationRule<Double> atLeast(double min) {
    return (violations, path, value) -> violations.atLeast(path, value, min);
  }

  static ValidationRule<Long> atMost(long max) {
    return (violations, path, value) -> violations.atMost(path, value, max);
  }

  static ValidationRule<Long> within(long min, long max) {
    return (violations, path, value) -> violations.between(path, value, min, max);
  }

  static ValidationRule<Double> within(double min, double max) {
    return (violations, path, value) -> violations.between(path, value, min, max);
  }

  /** Returns a rule that reports the error {@code text} if the value equals {@code bad}. */
  static <T> ValidationRule<T> not(T bad, String text) {
    return (violations, path, value) -> {
      if (value.equals(bad)) {
        violations.add(path, text);
      }
    };
  }
}
