package io.sampo.storage.journal;

import java.util.Comparator;

/** A position between WAL records: a segment number (1..2^31) and a byte offset in its file. */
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
