package io.sampo.storage.journal;

import io.sampo.storage.io.StorageFailure;

/** The bytes {@code from..to}, exclusive, of a WAL segment, which hold no intact record. */
record WalHole(int segment, int from, int to, String problem) implements WalSegmentReader.Item {
  /** The end of a hole in a file that is shortened or missing. */
  static final int UNKNOWN_END = Integer.MAX_VALUE;

  LogPosition start() {
    return new LogPosition(segment, from);
  }

  LogPosition end() {
    return new LogPosition(segment, to);
  }

  /** Returns the location at which to index an event that was lost here. Reading it fails. */
  RecordLocation location() {
    return new RecordLocation(
        segment,
        from,
        to == UNKNOWN_END
            ? LogRecord.HEADER_BYTES
            : Math.min(to - from, WalSegmentReader.WINDOW_BYTES));
  }

  StorageFailure.Corrupt failure(WalSegmentStore files) {
    return new StorageFailure.Corrupt(files.path(segment), from, problem);
  }
}
