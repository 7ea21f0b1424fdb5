package io.sampo.storage.journal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The watermarks of one replica's events in the shared WAL: the last sequence number written, the
 * last one truncated, and the first one still readable. Pekko calls the replica's key a persistence
 * id. Only the commit loop moves them; any thread may read the volatile fields.
 */
final class PersistenceIdSequenceNumbers {
  /**
   * A compact id for the replica, used in the WAL index's keys. The log itself does not store it.
   */
  final int number;

  /** The highest sequence number that the replica has ever logged. Truncation does not reset it. */
  volatile long highest;

  /** The replica's WAL events up to and including this sequence number are truncated. */
  volatile long deletedTo;

  /**
   * The replica's lowest sequence number still readable from the WAL, counting truncated events
   * that are retained for catch-up.
   */
  volatile long keptFrom = 1;

  /** The last event that a reader has found damaged or missing, or 0. It is not stored. */
  final AtomicLong lastLost = new AtomicLong();

  /** Progress of WAL index cleanup: the entries up to this sequence number have been removed. */
  long trimmedTo;

  /** The WAL segment that holds the replica's latest truncation record, or 0 if there is none. */
  int deletionSegment;

  PersistenceIdSequenceNumbers(int number) {
    this.number = number;
  }
}
