package io.sampo.storage.optimizer;

/**
 * What a plan needs to know of a segment.
 *
 * @param appendable whether it still takes rows
 * @param rows dead ones included
 * @param bytes of rows, payloads and vectors
 * @param deadBytes the part of those that a merge would reclaim
 * @param unindexedBytes of the vectors of one name, the largest such, that should have a graph and
 *     have none
 * @param outdated whether a graph was built otherwise than is wanted now
 */
public record SegmentFacts(
    int number,
    boolean appendable,
    int rows,
    int deadRows,
    long bytes,
    long deadBytes,
    long unindexedBytes,
    boolean outdated) {

  /** Share of rows that no reader will want any more. */
  double deadShare() {
    return rows == 0 ? 0 : (double) deadRows / rows;
  }

  /** The same by bytes, which differs where rows are of unequal size. */
  double deadByteShare() {
    return bytes == 0 ? 0 : (double) deadBytes / bytes;
  }

  /** What would be left of the files. */
  long liveBytes() {
    return bytes - deadBytes;
  }
}
