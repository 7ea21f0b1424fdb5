package io.sampo.storage.journal;

/** Callbacks from the WAL's commit loop. They must return quickly and not throw. */
public interface JournalListener {
  /** Reports the duration of an fsync. */
  void forced(long nanos);

  /** Reports a group commit with its number of atomic writes, events and bytes. */
  void committed(int writes, int events, long bytes);

  /** Reports the bytes of deleted events that the WAL retains for replica catch-up. */
  void historyRetained(long bytes);

  /** Reports the error after which the WAL rejects all writes. */
  default void stopped(String error) {}

  /** Reports that the WAL accepts writes again after it has {@linkplain #stopped stopped}. */
  default void resumed() {}
}
