package io.sampo.shard.port;

import io.sampo.shard.model.ReplicaEvent;
import java.util.function.Predicate;

/**
 * The readable part of a replica's WAL. It reaches further back than a restart needs, so that
 * lagging replicas can catch up from it. Thread-safe; calls block.
 */
public interface RetainedWalReader {
  /** Returns the sequence number from which the WAL has no gaps, or the next one if it is empty. */
  long firstRetained(String persistenceId);

  /**
   * Reads events in order.
   *
   * @param sink returns false to stop
   * @return false if an event that the sink wanted is no longer available
   */
  boolean read(String persistenceId, long from, long to, Predicate<ReplicaEvent> sink);
}
