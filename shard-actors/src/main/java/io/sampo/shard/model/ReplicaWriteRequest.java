package io.sampo.shard.model;

import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.shard.LocalShardReader;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** An update that is submitted to a replica and not yet logged. */
public sealed interface ReplicaWriteRequest {
  /** An operation that changes no point, and is logged and replicated like any other. */
  UpdateOperation NO_OP = new UpdateOperation.DeletePoints(List.of());

  /** A new update whose target points are known. */
  record Resolved(UpdateOperation update, WriteEffect effect) implements ReplicaWriteRequest {

    public Resolved(UpdateOperation update) {
      this(update, WriteEffect.NONE);
    }
  }

  /**
   * A new update whose target points depend on the data, such as a delete by filter. It is resolved
   * after all earlier updates of its points are applied, and before any later one is logged.
   *
   * @param resolve computes the operation and reserves the heap for it
   * @param bound the largest operation that may result, if {@code resolve} reads only that
   *     operation's points. Such updates of different points share a group commit.
   * @param request the client's update, if {@code resolve} reads no other points than it selects
   */
  record Conditional(
      BiFunction<LocalShardReader, Reservation, Resolved> resolve,
      @Nullable UpdateOperation bound,
      @Nullable UpdateRequest request)
      implements ReplicaWriteRequest {
    /** Creates an update that may read and change any point. */
    public Conditional(BiFunction<LocalShardReader, Reservation, Resolved> resolve) {
      this(resolve, null, null);
    }
  }

  /**
   * An update replicated from another peer, which has already assigned its timestamp. A replica
   * accepts it in any state, because the order in which operations are applied does not affect the
   * result.
   *
   * @param inOrder whether an in-sync replica must have the writer's previous operation
   */
  record Copied(Stamp stamp, UpdateOperation update, boolean inOrder)
      implements ReplicaWriteRequest {

    public Copied(Stamp stamp, UpdateOperation update) {
      this(stamp, update, false);
    }
  }

  /** An update for this replica only, such as a repair. It is accepted in every replica state. */
  record Local(UpdateOperation update) implements ReplicaWriteRequest {}
}
