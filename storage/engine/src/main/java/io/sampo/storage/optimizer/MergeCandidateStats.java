package io.sampo.storage.optimizer;

/**
 * The statistics of a segment that the merge policy uses.
 *
 * @param appendable true unless the segment is sealed
 * @param rows all rows, including deleted ones
 * @param bytes size of rows, payloads and vectors
 * @param deadBytes the bytes that a merge would reclaim
 * @param unindexedBytes size of the largest vector field that needs an index but has none
 * @param outdated true if a graph was built with outdated settings
 */
public record MergeCandidateStats(
    int number,
    boolean appendable,
    int rows,
    int deadRows,
    long bytes,
    long deadBytes,
    long unindexedBytes,
    boolean outdated,
    Updates updates) {

  /** The default graph's links and the id index. */
  private static final long INDEX_BYTES_PER_ROW = 160;

  /**
   * The payload updates of a segment.
   *
   * @param bytes the size of the new payloads or of the replaced payloads, whichever is larger
   * @param originalBytes size of the payloads that the rows were written with
   * @param lacksMemory true if there is too little memory to keep the updates indexed
   */
  public record Updates(int count, long bytes, long originalBytes, boolean lacksMemory) {}

  /** Returns the fraction of rows that are deleted. */
  double deadShare() {
    return rows == 0 ? 0 : (double) deadRows / rows;
  }

  /** Returns the fraction of bytes that are deleted. */
  double deadByteShare() {
    return bytes == 0 ? 0 : (double) deadBytes / bytes;
  }

  /** Returns the size that would remain after a vacuum. */
  long liveBytes() {
    return bytes - deadBytes;
  }

  /** Estimates the disk space that a merge needs for this segment, with new indexes. */
  long rewrittenBytes() {
    return liveBytes() + liveBytes() / 4 + INDEX_BYTES_PER_ROW * liveRows();
  }

  int liveRows() {
    return rows - deadRows;
  }
}
