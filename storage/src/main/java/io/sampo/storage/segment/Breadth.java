package io.sampo.storage.segment;

/**
 * How widely a graph is searched. Where a search has several, each may be searched less widely than
 * one of all points: together they find more than that one. By the cube root of its share each
 * finds so much that all find about what hnswlib does with the whole width in every graph.
 *
 * @param ef so many of the best rows have their links followed
 * @param whole the same if no other segment had any
 * @param share of all points that may match, those of this segment
 */
record Breadth(int ef, int whole, double share) {
  /**
   * The widest graph search; wider ones scan. A walk keeps its candidates in a sorted array, so its
   * cost grows with the square of the width, and it does not check the timeout.
   */
  static final int MAX_EF = 1 << 15;

  /** Standard deviations by which chance hardly ever has more hits in a segment. */
  private static final int DEVIATIONS = 3;

  /**
   * @param given of the client, or of the graph
   * @param wanted most rows to be found, which may all be here
   */
  static Breadth of(long given, int wanted, double share) {
    long part = (long) Math.ceil(given * Math.cbrt(share));
    return new Breadth(clamped(Math.max(part, wanted)), clamped(Math.max(given, wanted)), share);
  }

  private static int clamped(long width) {
    return (int) Math.min(width, Integer.MAX_VALUE);
  }

  /** That of a graph of which only some rows are accepted. */
  Breadth among(double accepted, int linked) {
    return new Breadth(
        (int) Math.min(ef / accepted, linked), (int) Math.min(whole / accepted, linked), share);
  }

  Breadth widest() {
    return new Breadth(whole, whole, share);
  }

  /** Whether more of the best hits are here than points in any order would have. */
  boolean isTooNarrow(int here, int all) {
    double expected = all * share;
    return ef < whole && here > expected + DEVIATIONS * Math.sqrt(expected * (1 - share));
  }
}
