package io.sampo.storage.journal;

/** The outcome of reading a range of retained WAL events. Those delivered are always gap-free. */
public sealed interface RetainedReadResult {
  /**
   * All requested events that exist were delivered.
   *
   * @param last sequence number of the last event, or the one before the range if there was none
   */
  record Complete(long last) implements RetainedReadResult {}

  /** The sink stopped the read after the event with sequence number {@code last}. */
  record Stopped(long last) implements RetainedReadResult {}

  /** The next event is not retained; the WAL is gap-free only from {@code firstKept} on. */
  record NotRetained(long firstKept) implements RetainedReadResult {}
}
