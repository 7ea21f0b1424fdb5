package io.sampo.storage.journal;

import io.sampo.storage.io.StorageFailure;
import java.util.Set;

/** The replicas that use the WAL, which it needs only when it finds damage. Thread-safe. */
public interface WalOwner {
  /** Returns the persistence ids of all replicas on this node. May block. */
  Set<String> persistenceIds();

  /**
   * Receives the first damage of a segment, and must not block. Open replicas should flush, while
   * their memory holds what the WAL has lost.
   */
  default void onDamage(StorageFailure.Corrupt damage) {}
}
