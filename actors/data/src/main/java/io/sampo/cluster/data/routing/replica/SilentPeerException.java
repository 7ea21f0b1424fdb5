package io.sampo.cluster.data.routing.replica;

import io.sampo.storage.model.Rejection;

/** A request needs a peer that is silent but does not refuse connections, and may yet respond. */
public final class SilentPeerException extends NoResponseException {
  private static final long serialVersionUID = 1;

  public SilentPeerException(Rejection rejection) {
    super(rejection, true);
  }
}
