package io.sampo.shard.port;

import io.sampo.shard.model.ReplicaEvent;
import java.util.function.Predicate;

/**
 * Reads past events from a replica's WAL. The WAL retains some events after they are flushed, so
 * that lagging replicas can catch up. Thread-safe; calls block.
 */
public interface RetainedWalReader {
  /**
   * Returns the oldest sequence number from which the WAL can be read without gaps. If the WAL is
   * empty, returns the next sequence number to be written.
   */
  long firstRetained(String persistenceId);

  /** Returns the sequence number of the last event that was ever logged, or 0. */
  long lastLogged(String persistenceId);

  /**
   * Reads events in order.
   *
   * @param sink returns false to stop
   * @return false if an event that the sink wanted is no longer available
   */
  boolean read(String persistenceId, long from, long to, Predicate<ReplicaEvent> sink);
}
