package io.sampo.storage.journal;

/**
 * The position up to which the WAL index reflects the log.
 *
 * @param indexed all records before it are in the index
 * @param lastOffset segment offset of the last record before {@code indexed}, or 0 if none
 * @param lastCrc that record's checksum, which proves that index and log belong together
 * @param forced all records before it were durable
 */
record WalIndexCheckpoint(LogPosition indexed, int lastOffset, int lastCrc, LogPosition forced) {}
