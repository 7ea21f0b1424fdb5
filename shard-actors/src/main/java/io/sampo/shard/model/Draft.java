package io.sampo.shard.model;

import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.LocalView;
import java.util.function.BiFunction;

/** An operation on its way into the log. */
public sealed interface Draft {
  /** A new one, which says already which points it is about. */
  record Resolved(UpdateOperation update) implements Draft {}

  /**
   * A new one that must look at the data to know that. It is resolved when all before it are
   * applied and before anything after it is logged, so that its ids hold when it is applied.
   *
   * @param resolve reserves the heap that its result takes
   */
  record Conditional(BiFunction<LocalView, Reservation, UpdateOperation> resolve)
      implements Draft {}

  /** One that another replica has stamped, taken in every state: operations commute. */
  record Copied(Stamp stamp, UpdateOperation update) implements Draft {}

  /** One for this replica alone, taken in every state. */
  record Local(UpdateOperation update) implements Draft {}
}
