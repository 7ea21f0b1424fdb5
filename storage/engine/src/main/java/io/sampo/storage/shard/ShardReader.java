package io.sampo.storage.shard;

import java.util.concurrent.CompletionStage;

/** Read access to a local or remote shard. Thread-safe and non-blocking. */
public interface ShardReader {

  /**
   * Runs a read on the search executor or on another peer. Fails with a {@link
   * io.sampo.storage.model.RejectedException} for invalid requests and on timeout.
   */
  <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline);

  /** Returns true if each read needs a round trip to another peer. */
  default boolean isRemote() {
    return false;
  }
}
