package io.sampo.fault;

import java.util.Locale;
import java.util.Optional;

/**
 * A part of a point (its vector or one payload key) that is checked as a single-value register.
 * {@value #ABSENT} means that it has no value.
 */
enum PointField {
  /** The number that the vector was generated from; present as long as the point exists. */
  VECTOR,
  /** The payload key that is written together with the vector. */
  N,
  /** The payload key that is written whenever the whole payload is written. */
  O,
  A,
  B;

  static final long ABSENT = 0;

  /** Returns the payload key of this cell. Not meaningful for the vector. */
  String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  long in(Optional<ExpectedPoint> point) {
    return point
        .map(found -> this == VECTOR ? found.vector() : found.payload().getOrDefault(key(), ABSENT))
        .orElse(ABSENT);
  }
}
