package io.sampo.shard.port;

import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;

/** Signals that the replica that led a write had already been deactivated. */
public final class OutdatedException extends RefusedException {
  private static final long serialVersionUID = 1;

  public OutdatedException(Refusal why) {
    super(why);
  }
}
