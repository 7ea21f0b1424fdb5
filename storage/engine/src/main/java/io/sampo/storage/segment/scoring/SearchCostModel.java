package io.sampo.storage.segment.scoring;

/**
 * The search planner's cost model: rough single-thread nanoseconds for each strategy. Search is
 * memory-bound, so costs depend on the bytes read rather than on arithmetic.
 */
public final class SearchCostModel {
  private static final double SEQUENTIAL_BYTE_NANOS = 0.06;
  private static final double RANDOM_BYTE_NANOS = 0.1;

  /** Nanoseconds to score one sparse vector by random access. */
  public static final long SPARSE_ROW = 150;

  /** Cost of the cache miss when a graph search visits a row. */
  public static final long RANDOM_ROW_NANOS = 150;

  /** Nanoseconds to look up the rows of one binary-quantized block in a filter's bitmap. */
  public static final long FILTERED_BLOCK_NANOS = 120;

  private static final int USUAL_LIMIT = 10;
  private static final int ROWS_PER_BLOCK = 32;

  /** The 4-bit codes that a scan of 1-bit codes tests for each further hit, and its heaps. */
  private static final long FURTHER_HIT_NANOS = 3_000;

  private SearchCostModel() {}

  /** Estimates the nanoseconds to score {@code count} rows, sequentially if {@code inOrder}. */
  public static long rows(long count, long strideBytes, boolean inOrder) {
    return (long)
        (count
            * (inOrder
                ? 10 + strideBytes * SEQUENTIAL_BYTE_NANOS
                : 40 + strideBytes * RANDOM_BYTE_NANOS));
  }

  /** Estimates the nanoseconds to score {@code count} quantized rows and rescore a few. */
  public static long estimates(long count, long bytes) {
    return (long) (count * (40 + bytes * 0.15)) + 15_000;
  }

  /** Estimates the nanoseconds to scan binary-quantized 32-row blocks and rescore a few rows. */
  public static long codes(long blocks, long strideBytes) {
    return (long)
        (blocks * (30 + strideBytes * 0.08) + 20_000 + 100 * strideBytes * RANDOM_BYTE_NANOS);
  }

  /**
   * Like {@link #codes(long, long)}, for any limit. The more hits are wanted, the closer together
   * their scores are, and the more rows the codes cannot rule out.
   */
  public static long codes(long blocks, long strideBytes, int limit) {
    long further = Math.clamp(limit - USUAL_LIMIT, 0, blocks * ROWS_PER_BLOCK);
    return codes(blocks, strideBytes)
        + (long) (further * (FURTHER_HIT_NANOS + 4 * strideBytes * RANDOM_BYTE_NANOS));
  }

  /** Estimates the nanoseconds to copy one 1-bit code of this many dimensions between blocks. */
  public static long packedRow(int size) {
    return 50L + size;
  }

  /** Estimates the nanoseconds to allocate memory and touch it for the first time. */
  public static long allocation(long bytes) {
    return 20_000 + bytes / 2;
  }

  /**
   * Estimates the nanoseconds of an exact scan that uses quantized vectors to skip distant rows.
   */
  public static long scanPrefilter(long count, int limit, long bytes, long strideBytes) {
    long left = Math.min(count, 40L * limit);
    return (long) (count * (10 + bytes * 0.17) + left * (40 + strideBytes * 0.15));
  }
}
