package io.sampo.storage.journal;

/**
 * The highest, deleted and retained sequence numbers of one persistence id in the WAL. Written only
 * by the commit thread; any thread may read the volatile fields.
 */
final class PersistenceIdState {
  /** The integer that stands for the persistence id in index keys. The log does not store it. */
  final int number;

  /** Highest sequence number ever written; survives deletion. */
  volatile long highest;

  /** Sequence number up to which the persistence id's events are deleted. */
  volatile long deletedTo;

  /** Sequence number of the first event still readable from the WAL, even if it is deleted. */
  volatile long keptFrom = 1;

  /** Sequence number up to which evicted events have been removed from the WAL index. */
  long trimmedTo;

  /** Segment of the latest deletion record, or 0 if there is none. */
  int deletionSegment;

  PersistenceIdState(int number) {
    this.number = number;
  }
}
