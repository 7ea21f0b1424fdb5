package io.sampo.storage.journal;

/** The outcome of reading a range of retained WAL events. Those delivered are always gap-free. */
public sealed interface WalHistoryReadResult {
  /**
   * All requested events that exist were delivered.
   *
   * @param last sequence number of the last event, or the one before the range if there was none
   */
  record Complete(long last) implements WalHistoryReadResult {}

  /** The sink stopped the read after the event with sequence number {@code last}. */
  record Stopped(long last) implements WalHistoryReadResult {}

  /**
   * The next requested event is no longer in the WAL, or is damaged. Events are available from
   * sequence number {@code firstKept} on.
   */
  record NotRetained(long firstKept) implements WalHistoryReadResult {}
}
