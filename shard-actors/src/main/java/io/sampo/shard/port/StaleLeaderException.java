package io.sampo.shard.port;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/** Thrown if a replica acted as the leader for a write after it had been deactivated. */
public final class StaleLeaderException extends RejectedException {
  private static final long serialVersionUID = 1;

  public StaleLeaderException(Rejection rejection) {
    super(rejection);
  }
}
