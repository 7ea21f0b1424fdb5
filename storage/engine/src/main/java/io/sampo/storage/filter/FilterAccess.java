package io.sampo.storage.filter;

/**
 * How a read uses a filter. It decides when a broad indexed condition beside a narrow one is tested
 * per row instead of being looked up.
 */
public enum FilterAccess {
  /** The read may test every candidate, like a count. */
  ALL_ROWS,
  /** The read tests only candidates that would enter its result, like a search or a page. */
  BEST_ROWS,
  /** The read needs every indexed condition as a bitmap. */
  INDEX_ONLY;

  /** Time to read a small payload and test one of its values. */
  static final long PAYLOAD_NANOS = 250;

  /** The same for the rows of a narrow condition, which lie apart and miss the CPU's caches. */
  private static final long SCATTERED_PAYLOAD_NANOS = 750;

  /** A top-k read is assumed to test one in this many candidates. */
  private static final int CANDIDATES_PER_TEST = 6;

  /** Time to set up a test, which a lookup this short does not repay. */
  private static final long SETUP_NANOS = 2_000;

  /** Returns true if testing these candidates' payloads is cheaper than the index lookup. */
  boolean prefersTests(long candidates, long lookupNanos) {
    long nanos = candidates * SCATTERED_PAYLOAD_NANOS;
    return switch (this) {
      case ALL_ROWS -> SETUP_NANOS + nanos < lookupNanos;
      case BEST_ROWS -> SETUP_NANOS + nanos / CANDIDATES_PER_TEST < lookupNanos;
      case INDEX_ONLY -> false;
    };
  }

  /** Returns the access under {@code must_not}, where a broad condition rejects most candidates. */
  FilterAccess negate() {
    return this == BEST_ROWS ? ALL_ROWS : this;
  }
}
