package io.sampo.storage.search;

/**
 * The search width (HNSW {@code ef}) for one segment. A search over several segments scales ef by
 * the cube root of each segment's share of the points. That gives about the recall of hnswlib with
 * the full ef in every graph.
 *
 * @param ef size of the candidate list in this segment
 * @param unscaledEf the unscaled ef, as if this were the only segment
 * @param share this segment's fraction of all points that may match
 */
record HnswSearchBeamWidth(int ef, int unscaledEf, double share) {
  /**
   * Largest ef for a graph search; above it, the segment is scanned. The search's cost grows with
   * the square of ef, and it does not check the request timeout.
   */
  static final int MAX_EF = 1 << 15;

  /**
   * A segment is searched again with the full ef if its count of top hits exceeds the expected
   * count by more than this many standard deviations.
   */
  private static final int DEVIATIONS = 3;

  /**
   * Scales ef to a segment's share of the points.
   *
   * @param given ef of the request, or the graph's default
   * @param wanted the result limit; a lower bound for ef, as all hits may be in this segment
   */
  static HnswSearchBeamWidth of(long given, int wanted, double share) {
    long part = (long) Math.ceil(given * Math.cbrt(share));
    return new HnswSearchBeamWidth(
        clamped(Math.max(part, wanted)), clamped(Math.max(given, wanted)), share);
  }

  private static int clamped(long width) {
    return (int) Math.min(width, Integer.MAX_VALUE);
  }

  /**
   * Returns a copy with ef divided by {@code accepted}, the fraction of rows that pass the filter.
   * The result is capped at {@code linked}, the graph's node count.
   */
  HnswSearchBeamWidth among(double accepted, int linked) {
    return new HnswSearchBeamWidth(
        (int) Math.min(ef / accepted, linked),
        (int) Math.min(unscaledEf / accepted, linked),
        share);
  }

  HnswSearchBeamWidth widest() {
    return new HnswSearchBeamWidth(unscaledEf, unscaledEf, share);
  }

  /**
   * Returns true if the segment must be searched again with the full ef. That is the case if its ef
   * was reduced, yet it supplied significantly more top hits than expected.
   *
   * @param here the number of top hits from this segment
   * @param all the total number of top hits
   */
  boolean isTooNarrow(int here, int all) {
    double expected = all * share;
    return ef < unscaledEf && here > expected + DEVIATIONS * Math.sqrt(expected * (1 - share));
  }
}
