package io.sampo.cluster.data.routing.write;

import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/// Decides what {@link LeaderWriteRouter} does when a candidate leader has not applied a write. The
/// first matching row applies; an empty cell matches everything.
///
/// | failure | more candidates | condition | action |
/// |---|---|---|---|
/// | `PERMANENT` | | | `FAIL` |
/// | `DISK_FULL` | yes | | `SKIP` |
/// | `DISK_FULL` | no | | `FAIL` |
/// | `REMOTE_LATE` | yes | weak ordering | `DEFER` |
/// | `REMOTE_LATE` | | | `REPEAT` |
/// | `LOCAL_NOT_READY`, `LOCAL_NOT_SERVING`, `REMOTE_NOT_SERVING` | yes | | `DEFER` |
/// | `LOCAL_DAMAGED`, `REMOTE_FAILED` | yes | | `SKIP` |
/// | `LOCAL_NOT_READY`, `LOCAL_DAMAGED` | no | active, another peer failed | `AWAIT_LOCAL` |
/// | `LOCAL_NOT_READY`, `LOCAL_NOT_SERVING`, `REMOTE_NOT_SERVING` | no | | `RESTART` |
/// | `REMOTE_FAILED` | no | strong ordering | `FAIL_STRONG` |
/// | `LOCAL_DAMAGED`, `REMOTE_FAILED` | no | | `FAIL` |
final class WriteRetryRules {
  private WriteRetryRules() {}

  /** The reason why a candidate leader has not applied the write. */
  enum Failure {
    /** The error does not depend on the leader, so retrying on another replica would not help. */
    PERMANENT,
    /** The candidate, or a replica that its write needed, has no disk space for the write. */
    DISK_FULL,
    /** The local replica cannot act as the leader yet, for example because it is starting. */
    LOCAL_NOT_READY,
    /** The local replica cannot be opened. */
    LOCAL_DAMAGED,
    /** The local replica was deactivated or moved after it had received the write. */
    LOCAL_NOT_SERVING,
    /** The remote peer responded that its replica does not serve writes. */
    REMOTE_NOT_SERVING,
    /** The remote peer responded after the deadline that it has not applied the write. */
    REMOTE_LATE,
    /** The remote peer returned a transient error or did not respond. */
    REMOTE_FAILED;

    /** Classifies an error of the local replica. */
    static Failure ofLocal(Throwable error) {
      if (isDiskFull(error)) {
        return DISK_FULL;
      }
      return ReplicaNotServingException.matches(error) ? LOCAL_NOT_SERVING : PERMANENT;
    }

    /** Classifies the error of a forwarded write. */
    static Failure ofRemote(Throwable error) {
      if (isDiskFull(error)) {
        return DISK_FULL;
      }
      if (error instanceof PointsMovedException
          || (error instanceof RejectedException rejected && isPermanent(rejected.rejection()))) {
        return PERMANENT;
      }
      return ReplicaNotServingException.matches(error) ? REMOTE_NOT_SERVING : REMOTE_FAILED;
    }

    private static boolean isDiskFull(Throwable error) {
      return error instanceof RejectedException rejected
          && rejected.rejection() instanceof Rejection.InsufficientStorage;
    }

    private static boolean isPermanent(Rejection error) {
      // An overloaded leader is healthy, and another leader would replicate the write to it anyway.
      return error instanceof Rejection.Overloaded
          || !(error.isTransient() || error instanceof Rejection.Precondition);
    }
  }

  /** The state of a candidate leader's replica in the catalog. */
  enum LeaderState {
    /** The replica may act as the leader for writes. */
    ACTIVE,
    /** The replica exists but must not act as the leader for writes. */
    INACTIVE,
    /** The replica has been moved or dropped. */
    REMOVED
  }

  /** What to do with a write after a candidate leader failed to apply it. */
  enum Action {
    /**
     * Moves the failed candidate to the end of the list for one more attempt, and tries the next
     * candidate leader.
     */
    DEFER,
    /** Removes the failed candidate from the list, and tries the next candidate leader. */
    SKIP,
    /**
     * Pauses, then retries the write on the local replica only. Peers that have already failed are
     * not retried.
     */
    AWAIT_LOCAL,
    /** Pauses, then routes the write again with a fresh list of candidate leaders. */
    RESTART,
    /** Tries the same candidate again, with more time to start the write. */
    REPEAT,
    /**
     * Fails the write. A leader that did not respond is marked Dead, so that later writes use a
     * different one. One that returned an error stays, because another replica may have caused it.
     */
    FAIL_STRONG,
    FAIL
  }

  /**
   * Decides how a write continues after a candidate leader has failed to apply it.
   *
   * @param hasNext whether more candidates remain
   * @param failedElsewhere whether another peer has returned an error for this write
   */
  static Action decide(
      Failure failure,
      boolean hasNext,
      Ordering ordering,
      LeaderState leader,
      boolean failedElsewhere) {
    return switch (failure) {
      case PERMANENT -> Action.FAIL;
      case DISK_FULL -> hasNext ? Action.SKIP : Action.FAIL;
      case LOCAL_NOT_READY ->
          hasNext ? Action.DEFER : lastIsLocal(leader, failedElsewhere, Action.RESTART);
      case LOCAL_DAMAGED ->
          hasNext ? Action.SKIP : lastIsLocal(leader, failedElsewhere, Action.FAIL);
      case LOCAL_NOT_SERVING, REMOTE_NOT_SERVING -> hasNext ? Action.DEFER : Action.RESTART;
      case REMOTE_LATE -> hasNext && ordering == Ordering.WEAK ? Action.DEFER : Action.REPEAT;
      case REMOTE_FAILED -> {
        if (hasNext) {
          yield Action.SKIP;
        }
        yield ordering == Ordering.STRONG ? Action.FAIL_STRONG : Action.FAIL;
      }
    };
  }

  private static Action lastIsLocal(LeaderState leader, boolean failedElsewhere, Action otherwise) {
    return leader == LeaderState.ACTIVE && failedElsewhere ? Action.AWAIT_LOCAL : otherwise;
  }
}
