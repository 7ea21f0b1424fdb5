package io.sampo.cluster.raft;

/**
 * The no-op entry that a new leader appends to commit the entries of earlier terms.
 *
 * @param tenure the id of the {@link LogHistory.Tenure} that it begins
 */
record NoOpEntry(long tenure) {
  /** The entry as the logs of releases before 0.6.0 have it. */
  static final NoOpEntry ENTRY = new NoOpEntry(LogHistory.Tenure.NO_ID);
}
