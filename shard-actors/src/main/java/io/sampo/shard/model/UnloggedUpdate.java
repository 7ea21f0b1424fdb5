package io.sampo.shard.model;

import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.LocalShardView;
import java.util.function.BiFunction;

/** An update that is submitted to a replica and not yet logged. */
public sealed interface UnloggedUpdate {
  /** A new update whose target points are known. */
  record Resolved(UpdateOperation update) implements UnloggedUpdate {}

  /**
   * A new update whose target points depend on the data, such as a delete by filter. It is resolved
   * after all earlier updates are applied and before any later one is logged.
   *
   * @param resolve computes the operation and reserves the heap for it
   */
  record Conditional(BiFunction<LocalShardView, Reservation, UpdateOperation> resolve)
      implements UnloggedUpdate {}

  /**
   * An update replicated from the peer that timestamped it. Replicas accept it in every state,
   * because operations commute.
   */
  record Copied(Stamp stamp, UpdateOperation update) implements UnloggedUpdate {}

  /** An update for this replica only, such as a repair. It is accepted in every replica state. */
  record Local(UpdateOperation update) implements UnloggedUpdate {}
}
