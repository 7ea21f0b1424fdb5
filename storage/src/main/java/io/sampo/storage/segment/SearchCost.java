package io.sampo.storage.segment;

/**
 * What ways to search take on one thread, in nanoseconds, roughly: enough to tell which is the
 * cheaper one. Most of it is waiting for memory, so that bytes count and not what is done with
 * them.
 */
final class SearchCost {
  private static final double BYTE_IN_ORDER = 0.06;
  private static final double BYTE_APART = 0.1;

  /** To compare a sparse vector that lies somewhere. */
  static final long SPARSE_ROW = 150;

  /** To wait for a row that a walk has come to. */
  static final long ROW_APART = 150;

  private SearchCost() {}

  /** To compare rows as they are. */
  static long rows(long count, long strideBytes, boolean inOrder) {
    return (long)
        (count * (inOrder ? 10 + strideBytes * BYTE_IN_ORDER : 40 + strideBytes * BYTE_APART));
  }

  /** To estimate single rows from codes of so many bytes, and compare a few of them. */
  static long estimates(long count, long bytes) {
    return (long) (count * (40 + bytes * 0.15)) + 15_000;
  }

  /** To estimate rows 32 at a time, and compare a few of them. */
  static long codes(long blocks, long strideBytes) {
    return (long) (blocks * (30 + strideBytes * 0.08) + 20_000 + 100 * strideBytes * BYTE_APART);
  }

  /** To rule rows out by their outlines, of so many bytes, and compare those that are left. */
  static long outlines(long count, int limit, long bytes, long strideBytes) {
    long left = Math.min(count, 40L * limit);
    return (long) (count * (10 + bytes * 0.17) + left * (40 + strideBytes * 0.15));
  }
}
