package io.sampo.storage.segment;

/**
 * The search planner's cost model: rough single-thread nanoseconds for each strategy. Search is
 * memory-bound, so costs depend on the bytes read rather than on arithmetic.
 */
final class SearchCost {
  private static final double BYTE_IN_ORDER = 0.06;
  private static final double BYTE_APART = 0.1;

  /** Cost of scoring one sparse vector by random access. */
  static final long SPARSE_ROW = 150;

  /** Cost of the cache miss when a graph search visits a row. */
  static final long ROW_APART = 150;

  private SearchCost() {}

  /** Returns the cost of scoring {@code count} rows exactly. */
  static long rows(long count, long strideBytes, boolean inOrder) {
    return (long)
        (count * (inOrder ? 10 + strideBytes * BYTE_IN_ORDER : 40 + strideBytes * BYTE_APART));
  }

  /** Returns the cost of estimating rows one by one from quantized codes, and rescoring a few. */
  static long estimates(long count, long bytes) {
    return (long) (count * (40 + bytes * 0.15)) + 15_000;
  }

  /** Returns the cost of estimating 32-row blocks from 1-bit codes, and rescoring a few rows. */
  static long codes(long blocks, long strideBytes) {
    return (long) (blocks * (30 + strideBytes * 0.08) + 20_000 + 100 * strideBytes * BYTE_APART);
  }

  /** Returns the cost of pruning rows by distance bounds and scoring the remainder exactly. */
  static long outlines(long count, int limit, long bytes, long strideBytes) {
    long left = Math.min(count, 40L * limit);
    return (long) (count * (10 + bytes * 0.17) + left * (40 + strideBytes * 0.15));
  }
}
