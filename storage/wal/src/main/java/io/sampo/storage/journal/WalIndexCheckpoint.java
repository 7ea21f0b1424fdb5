package io.sampo.storage.journal;

/**
 * The position up to which the WAL index reflects the log.
 *
 * @param indexed all records before it are in the index
 * @param lastOffset segment offset of the last record before {@code indexed}, or 0 if none
 * @param lastCrc that record's checksum, which proves that index and log belong together
 * @param forced all records before it were durable
 */
record WalIndexCheckpoint(LogPosition indexed, int lastOffset, int lastCrc, LogPosition forced) {
  /** The checkpoint of an empty index, which is before all segments. */
  static final WalIndexCheckpoint NONE = at(new LogPosition(0, 0));

  /** Returns the checkpoint of a log that is indexed and durable up to a position. */
  static WalIndexCheckpoint at(LogPosition end) {
    return new WalIndexCheckpoint(end, 0, 0, end);
  }
}
