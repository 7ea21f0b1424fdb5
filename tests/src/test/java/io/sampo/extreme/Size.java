package io.sampo.extreme;

import java.util.random.RandomGenerator;

/** The size class of a request. Most requests are small, so that a run can send many. */
enum Size {
  SMALL(600),
  MEDIUM(20_000),
  LARGE(500_000),
  /** Just below the default limit for a request body. */
  HUGE(28_000_000);

  private final int bytes;

  Size(int bytes) {
    this.bytes = bytes;
  }

  /** About how large the body may grow. */
  int bytes() {
    return bytes;
  }

  boolean isHeavy() {
    return compareTo(LARGE) >= 0;
  }

  static Size draw(RandomGenerator random) {
    int ticket = random.nextInt(20_000);
    if (ticket < 1) {
      return HUGE;
    }
    if (ticket < 12) {
      return LARGE;
    }
    return ticket < 400 ? MEDIUM : SMALL;
  }
}
