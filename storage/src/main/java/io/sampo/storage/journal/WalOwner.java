package io.sampo.storage.journal;

import java.util.Set;

/** The replicas that use the WAL, which it needs only when it finds damage. Thread-safe. */
public interface WalOwner {
  /** Returns the persistence ids of all replicas on this node. May block. */
  Set<String> persistenceIds();

  /**
   * Has the open replicas flushed, while their memory holds what the WAL has lost. Never blocks.
   */
  default void flushAll() {}
}
