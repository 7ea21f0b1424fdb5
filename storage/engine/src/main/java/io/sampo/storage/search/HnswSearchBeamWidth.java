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

  /** Above this size, the default ef grows with the fourth root of a shard's linked rows. */
  private static final int LARGE_SHARD_ROWS = 125_000;

  /** A shard with this many points gets the whole default ef, however many others there are. */
  private static final int FULL_BEAM_POINTS = 100_000;

  /** Even the smallest shard gets a quarter of the default ef, the square root of this. */
  private static final double MIN_SHARD_SIZE = 1.0 / 16;

  /** The least ratio of a shard's default ef to its limit, for the last of many merged hits. */
  private static final double SHARD_EF_PER_HIT = 1.75;

  /**
   * A scan exceeds its estimate by this factor if its hits are distant, as it prunes fewer rows.
   */
  private static final int DISTANT_SCAN_FACTOR = 2;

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

  /**
   * Returns the default ef. It grows slowly with a large shard, so that recall stays the same, and
   * stays ahead of a large limit, whose last hits would otherwise be missed.
   *
   * @param linked the rows of all the shard's graphs, because {@link #of} divides ef among them
   */
  static long defaultEf(int efConstruct, long linked, int limit) {
    double size = Math.max(1, (double) linked / LARGE_SHARD_ROWS);
    long ef = Math.round(efConstruct * Math.sqrt(Math.sqrt(size)));
    return Math.max(ef, limit + Math.max(limit / 3, (limit - ef) / 2));
  }

  /**
   * Returns the default ef in one of several shards. Small graphs together find more than one large
   * graph would, so a narrower beam keeps its recall. Large shards have no such surplus.
   *
   * @param limit the limit of the shard
   * @param fraction the part of all points that the shard has
   * @param points the number of points in the shard
   */
  static long defaultEf(int efConstruct, long linked, int limit, double fraction, long points) {
    if (fraction >= 1) {
      return defaultEf(efConstruct, linked, limit);
    }
    double size =
        Math.clamp(Math.max(fraction, (double) points / FULL_BEAM_POINTS), MIN_SHARD_SIZE, 1);
    return Math.max(
        defaultEf((int) Math.ceil(efConstruct * Math.sqrt(size)), linked, limit),
        (long) (SHARD_EF_PER_HIT * limit));
  }

  private static int clamped(long width) {
    return (int) Math.min(width, Integer.MAX_VALUE);
  }

  /** Returns a copy that is no wider than a graph of {@code linked} rows. */
  HnswSearchBeamWidth atMost(int linked) {
    return new HnswSearchBeamWidth(Math.min(ef, linked), Math.min(unscaledEf, linked), share);
  }

  /** Returns the expected size of a beam with ef matches, if this fraction of the rows match. */
  static int among(int ef, double accepted, int linked) {
    return (int) Math.min(ef / Math.min(1, accepted), linked);
  }

  /**
   * Returns the factor by which rejected rows may widen the beam before a scan takes over: until
   * the search costs as much as the scan, but at least twice as far as expected.
   *
   * @param accepted the fraction of the rows that match
   * @param scanCost the cost of the scan divided by that of a search that rejects no row
   */
  static double maxWidening(int ef, double accepted, double scanCost) {
    return Math.min(
        Math.max(2 / Math.min(1, accepted), DISTANT_SCAN_FACTOR * scanCost), 2.0 * MAX_EF / ef);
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
