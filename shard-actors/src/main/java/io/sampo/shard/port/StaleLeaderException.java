package io.sampo.shard.port;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/** Signals that the replica that led a write had already been deactivated. */
public final class StaleLeaderException extends RejectedException {
  private static final long serialVersionUID = 1;

  public StaleLeaderException(Rejection why) {
    super(why);
  }
}
