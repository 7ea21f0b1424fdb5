package io.sampo.storage.journal;

/** The outcome of reading WAL history. The events delivered until then are correct and gap-free. */
public sealed interface HistoryRead {
  /**
   * All requested events that exist were delivered.
   *
   * @param last sequence number of the last event, or the one before the range if there was none
   */
  record Complete(long last) implements HistoryRead {}

  /**
   * The sink stopped the read.
   *
   * @param last sequence number of the last event delivered
   */
  record Stopped(long last) implements HistoryRead {}

  /**
   * The next event is not retained in the WAL.
   *
   * @param firstKept the first sequence number from which the log is gap-free
   */
  record NoLongerKept(long firstKept) implements HistoryRead {}
}
