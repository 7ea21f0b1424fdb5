package io.sampo.shard.replication;

import io.sampo.shard.model.Origin;
import io.sampo.shard.model.Reach;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.model.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * A write that the local replica is to lead.
 *
 * @param seenEpoch the shard's epoch on the peer that chose this replica
 * @param previous the leader of an earlier attempt that may have started, or {@code null}
 */
public record LeaderWrite(
    ReplicaWriteRequest draft,
    WriteTerms terms,
    Order order,
    long seenEpoch,
    @Nullable PeerId previous) {

  /**
   * Returns true for a write that stores nothing new, so that {@code sampo_min_in_sync} does not
   * apply. Reads depend on such a no-op, and a recovery on the {@link ConditionReverter}'s repair.
   */
  static boolean isBarrier(ReplicaWriteRequest draft, WriteTerms terms) {
    if (terms.tag().origin() == Origin.REPAIR) {
      return true;
    }
    return draft instanceof ReplicaWriteRequest.Resolved(var operation, _)
        && operation.equals(ReplicaWriteRequest.NO_OP)
        && terms.id() == null
        && terms.tag().receipts().isEmpty();
  }

  /** How a write is ordered against the others of its shard. */
  public enum Order {
    /** By its timestamp alone. Any in-sync replica may lead it. */
    NONE,
    /** By the elected leader, unless its peer {@linkplain Reach#actsAlone acts alone}. */
    SERIAL,
    /** By the elected leader, unless its peer is {@linkplain Reach#UNOPPOSED unopposed}. */
    COMPARE_AND_SET,
    /** Only by the elected leader. */
    EXCLUSIVE;

    /** Returns true if a peer can take such a write without a majority, and so without an epoch. */
    boolean goesOnAlone(Reach reach) {
      return switch (this) {
        case NONE, SERIAL -> reach.actsAlone();
        case COMPARE_AND_SET -> reach == Reach.UNOPPOSED;
        case EXCLUSIVE -> false;
      };
    }
  }
}
