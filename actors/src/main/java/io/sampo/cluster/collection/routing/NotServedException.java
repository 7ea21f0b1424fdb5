package io.sampo.cluster.collection.routing;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;

/** A retryable failure: the replicas that received the request are not serving at the moment. */
public final class NotServedException extends RefusedException {
  private static final long serialVersionUID = 1;

  NotServedException(Refusal refusal) {
    super(refusal);
  }

  /** Returns the failure for a replica that cannot serve reads. */
  public static NotServedException of(ReplicaHandle replica) {
    var state = replica.state();
    return new NotServedException(
        new Refusal.ShardUnavailable(
            state.servesReads()
                ? "the replica does not know yet whether it has all writes"
                : "the replica is " + state.label()));
  }

  /**
   * Returns true if the failure only means that a replica is not serving, so a retry may succeed.
   */
  static boolean isOne(Throwable why) {
    return why instanceof NotServedException
        || (why instanceof RefusedException refused
            && (refused.refusal() instanceof Refusal.ShardUnavailable
                || refused.refusal() instanceof Refusal.Precondition));
  }
}
