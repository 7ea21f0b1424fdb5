package io.sampo.cluster.standby.remote;

import io.sampo.storage.model.RejectedException;

/** Another cluster. Thread-safe. */
@FunctionalInterface
public interface Remote {
  /**
   * Sends a request and blocks for its response. Throws a {@link RejectedException} if it fails.
   */
  <R> R call(SourceRequest<R> request);

  /** Requests a full listing. */
  default Listing list() {
    return call(new SourceRequest.ListCollections(-1));
  }

  /** Sends the next requests to another peer, if one is known. */
  default void avoidPeer() {}
}
