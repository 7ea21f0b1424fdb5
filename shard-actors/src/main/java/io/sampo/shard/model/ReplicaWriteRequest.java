package io.sampo.shard.model;

import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.LocalShardReader;
import java.util.function.BiFunction;

/** An update that is submitted to a replica and not yet logged. */
public sealed interface ReplicaWriteRequest {
  /** A new update whose target points are known. */
  record Resolved(UpdateOperation update) implements ReplicaWriteRequest {}

  /**
   * A new update whose target points depend on the data, such as a delete by filter. It is resolved
   * after all earlier updates are applied and before any later one is logged.
   *
   * @param resolve computes the operation and reserves the heap for it
   */
  record Conditional(BiFunction<LocalShardReader, Reservation, UpdateOperation> resolve)
      implements ReplicaWriteRequest {}

  /**
   * An update replicated from another peer, which has already assigned its timestamp. A replica
   * accepts it in any state, because the order in which operations are applied does not affect the
   * result.
   */
  record Copied(Stamp stamp, UpdateOperation update) implements ReplicaWriteRequest {}

  /** An update for this replica only, such as a repair. It is accepted in every replica state. */
  record Local(UpdateOperation update) implements ReplicaWriteRequest {}
}
