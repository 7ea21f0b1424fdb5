package io.sampo.storage.journal;

import java.util.Comparator;

/**
 * A position between two WAL records.
 *
 * @param segment number of the segment, 1..2^31
 * @param offset bytes from the start of the segment file
 */
record LogPosition(int segment, int offset) implements Comparable<LogPosition> {
  private static final Comparator<LogPosition> ORDER =
      Comparator.comparingInt(LogPosition::segment).thenComparingInt(LogPosition::offset);

  /** Returns the position of a segment's first record. */
  static LogPosition startOf(int segment) {
    return new LogPosition(segment, SegmentHeader.BYTES);
  }

  @Override
  public int compareTo(LogPosition other) {
    return ORDER.compare(this, other);
  }
}
