package io.sampo.shard.model;

import io.sampo.shard.model.ReplicaEvent.OperationTaken;
import java.util.List;

/** A replica's response to another replica that requests its missing operations. */
public sealed interface Missing {
  /**
   * Operations in WAL order.
   *
   * @param more whether further operations exceeded the size limit
   */
  record Operations(List<OperationTaken> operations, boolean more) implements Missing {
    public Operations {
      operations = List.copyOf(operations);
    }
  }

  /** The WAL no longer holds all missing operations. */
  record GivenUp() implements Missing {}
}
