package io.sampo.shard.model;

import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import java.util.List;

/** A replica's response to another replica that requests its missing operations. */
public sealed interface WalDelta {
  /**
   * The missing operations, in WAL order. {@code more} is true if further operations did not fit
   * into the response.
   */
  record Operations(List<OperationLogged> operations, boolean more) implements WalDelta {
    public Operations {
      operations = List.copyOf(operations);
    }
  }

  /** The WAL no longer holds all missing operations. */
  record Truncated() implements WalDelta {}
}
