package io.sampo.cluster.data.routing.replica;

import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.ViewLostException;

/** A retryable failure: the replicas that received the request are not serving at the moment. */
public final class ReplicaNotServingException extends RejectedException {
  private static final long serialVersionUID = 1;

  public ReplicaNotServingException(Rejection rejection) {
    super(rejection);
  }

  /** Returns the failure for a replica that cannot serve reads. */
  public static ReplicaNotServingException of(ReplicaStatus replica) {
    var state = replica.state();
    return new ReplicaNotServingException(
        new Rejection.ShardUnavailable(
            state.servesReads()
                ? "the replica does not know yet whether it has all writes"
                : "the replica is " + state.label()));
  }

  /** Returns true if the failure only means a replica is not serving, so a retry may succeed. */
  public static boolean matches(Throwable cause) {
    return cause instanceof ReplicaNotServingException
        || (cause instanceof RejectedException rejected
            && !(cause instanceof ViewLostException)
            && (rejected.rejection() instanceof Rejection.ShardUnavailable
                || rejected.rejection() instanceof Rejection.Precondition));
  }
}
