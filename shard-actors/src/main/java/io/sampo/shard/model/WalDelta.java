package io.sampo.shard.model;

import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import java.util.List;

/** A replica's response to another replica that requests its missing operations. */
public sealed interface WalDelta {
  /** Operations in WAL order; {@code more} is true if the size limit cut off further ones. */
  record Operations(List<OperationLogged> operations, boolean more) implements WalDelta {
    public Operations {
      operations = List.copyOf(operations);
    }
  }

  /** The WAL no longer holds all missing operations. */
  record Truncated() implements WalDelta {}
}
