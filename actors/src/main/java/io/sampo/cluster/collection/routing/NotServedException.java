package io.sampo.cluster.collection.routing;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;

/** A request has failed, and would not have if the replicas that were asked did serve. */
public final class NotServedException extends RefusedException {
  private static final long serialVersionUID = 1;

  NotServedException(Refusal refusal) {
    super(refusal);
  }

  /** Of a replica that has no view to give. */
  public static NotServedException of(ReplicaHandle replica) {
    var state = replica.state();
    return new NotServedException(
        new Refusal.ShardUnavailable(
            state.servesReads()
                ? "the replica does not know yet whether it has all writes"
                : "the replica is " + state.label()));
  }

  /** Whether replicas say that they do not serve: others do, or they will in a moment. */
  static boolean isOne(Throwable why) {
    return why instanceof NotServedException
        || (why instanceof RefusedException refused
            && (refused.refusal() instanceof Refusal.ShardUnavailable
                || refused.refusal() instanceof Refusal.Precondition));
  }
}
