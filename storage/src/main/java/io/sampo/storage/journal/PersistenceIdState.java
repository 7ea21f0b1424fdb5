package io.sampo.storage.journal;

/**
 * The index state of one persistence id. Written only by the commit thread; any thread may read the
 * volatile fields.
 */
final class PersistenceIdState {
  /** The id's compact number in index keys. The log itself does not store it. */
  final int number;

  /** Highest sequence number ever written; survives deletion. */
  volatile long highest;

  /** Events up to this one are deleted. */
  volatile long deletedTo;

  /** First retained event. Those up to {@link #deletedTo} are history, and later ones are live. */
  volatile long keptFrom = 1;

  /** Sequence number up to which index entries have been removed. */
  long trimmedTo;

  /** Segment of the latest deletion record, or 0 if there is none. */
  int deletionSegment;

  PersistenceIdState(int number) {
    this.number = number;
  }
}
