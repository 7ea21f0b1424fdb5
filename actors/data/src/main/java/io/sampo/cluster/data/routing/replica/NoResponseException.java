package io.sampo.cluster.data.routing.replica;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/** A request to a peer ended without a response, so the peer may still act on it. */
public sealed class NoResponseException extends RejectedException permits SilentPeerException {

  private static final long serialVersionUID = 1;

  private final boolean mayHaveArrived;

  public NoResponseException(Rejection rejection, boolean mayHaveArrived) {
    super(rejection);
    this.mayHaveArrived = mayHaveArrived;
  }

  /** Returns false if the request certainly did not leave this process. */
  public boolean mayHaveArrived() {
    return mayHaveArrived;
  }
}
