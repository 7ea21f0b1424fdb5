package io.sampo.shard.handle;

import io.sampo.storage.shard.LocalShardReader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The reads of a local replica, which go directly to the data and not through the actor's mailbox.
 * A read opens a closed replica. Thread-safe.
 */
public interface ReplicaReads {
  /**
   * Returns the read interface for client requests. Returns empty if the replica's state does not
   * allow reads, or if the replica may be stale.
   */
  Optional<LocalShardReader> view();

  /** Restarts the idle time, for a client's read that still uses an earlier {@link #view}. */
  default void touch() {}

  /**
   * Completes when a new replica can serve reads, or when it is certain that it never will. Reads
   * can arrive early, because other peers may learn that the replica is Active before this peer
   * does.
   */
  default CompletionStage<Void> arrival() {
    return CompletableFuture.completedStage(null);
  }

  /**
   * Returns a read interface that works in any replica state. Used by replication and diagnostics.
   */
  LocalShardReader data();

  /** Hides the points that have expired by now in a view of this replica, as {@link #view} does. */
  LocalShardReader hideExpired(LocalShardReader view);

  /**
   * Runs {@code work} on this thread with what clients would see, unless the replica is closed. It
   * neither opens the replica nor restarts its idle time.
   */
  default void ifResident(Consumer<LocalShardReader> work) {}
}
