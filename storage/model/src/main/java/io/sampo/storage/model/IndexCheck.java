package io.sampo.storage.model;

/**
 * The result of checking vector indexes against exact searches. The results of graphs add up to
 * those of segments, shards and collections.
 *
 * @param expected the true neighbors of the sampled rows
 * @param found those of them that searches found
 * @param rebuilt indexes that fell short, and were built again from scratch
 * @param failed indexes that are served although they fell short
 */
public record IndexCheck(long expected, long found, long rebuilt, long failed) {
  public static final IndexCheck NONE = new IndexCheck(0, 0, 0, 0);
  public static final IndexCheck REBUILT = new IndexCheck(0, 0, 1, 0);
  public static final IndexCheck FAILED = new IndexCheck(0, 0, 0, 1);

  public IndexCheck plus(IndexCheck other) {
    return new IndexCheck(
        expected + other.expected,
        found + other.found,
        rebuilt + other.rebuilt,
        failed + other.failed);
  }

  public double recall() {
    return expected == 0 ? 1 : (double) found / expected;
  }

  /** Returns true if an index has failed, and has not had its one rebuild yet. */
  public boolean needsRebuild() {
    return failed > rebuilt;
  }
}
