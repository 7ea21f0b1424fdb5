package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Decides whether a replica that was offline may serve reads again, based on the other replicas'
 * responses to its catch-up requests. Has no side effects.
 */
final class ReplicaReadinessRule {
  /** How long a replica delays serving reads to catch up from a peer that is still starting. */
  static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(10);

  /**
   * How long a replica delays serving reads to catch up from a peer that does not respond. That
   * peer may be alive, because connections take time right after a start.
   */
  static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(3);

  private ReplicaReadinessRule() {}

  /** Another replica's response to a catch-up request. */
  enum CatchUpResponse {
    /** This replica now has all operations of the other. */
    CAUGHT_UP,
    /** The responding peer considers the requesting replica out of sync and in need of recovery. */
    NEEDS_RECOVERY,
    /** The responder's WAL no longer holds the operations that the requester is missing. */
    WAL_TRUNCATED,
    /** The requesting peer cannot write the fetched operations to its WAL. */
    LOG_FAILED,
    /** The other peer is alive, but its replica is not open yet. */
    NOT_OPEN,
    /** The other peer is unreachable. */
    UNREACHABLE,
    /** The other replica is itself out of sync, so its response is ignored. */
    OUT_OF_SYNC
  }

  /** This peer's connectivity to the rest of the cluster. */
  enum Connectivity {
    /** This peer receives committed metadata changes. */
    FOLLOWS_LOG,
    /** This peer reaches a quorum but gets no Raft updates, so it may miss being marked Dead. */
    MAJORITY,
    /** This peer reaches fewer peers than a quorum. */
    NO_QUORUM
  }

  /** The next action for a replica that must catch up before it serves reads. */
  enum Verdict {
    SERVE,
    ASK_AGAIN,
    /**
     * Retry the catch-up after a longer delay. Used when the local disk may be full, because that
     * takes time to resolve and each attempt transfers megabytes.
     */
    ASK_AGAIN_LATER,
    /** Mark the replica Dead, so that a transfer recovers it. */
    GIVE_UP
  }

  /**
   * Returns true if a replica in this state should be marked Dead when it cannot catch up from a
   * WAL. Returns false for Dead replicas and transfer targets: they are already being recovered,
   * and marking them Dead would abort the transfer.
   */
  static boolean mayMarkDead(ReplicaState own) {
    return own != ReplicaState.DEAD && !own.isReceivingTransfer();
  }

  /**
   * Returns true if the catch-up responses prove that the local replica is missing operations. A
   * {@code NEEDS_RECOVERY} response is no proof, because its sender may simply not know of a newly
   * created replica yet.
   */
  static boolean provesBehind(List<CatchUpResponse> responses) {
    return responses.contains(CatchUpResponse.LOG_FAILED)
        || responses.contains(CatchUpResponse.WAL_TRUNCATED);
  }

  /**
   * Adjusts the catch-up responses for a replica that is known to be behind. Such a replica must
   * not start serving just because the peers that are ahead have become unreachable.
   *
   * @param upToDate whether this peer has a quorum and current metadata
   */
  static List<CatchUpResponse> whileBehind(List<CatchUpResponse> responses, boolean upToDate) {
    boolean silent =
        responses.contains(CatchUpResponse.UNREACHABLE)
            && !responses.contains(CatchUpResponse.CAUGHT_UP)
            && !provesBehind(responses);
    return silent && !upToDate ? List.of(CatchUpResponse.NEEDS_RECOVERY) : responses;
  }

  /**
   * Decides whether to serve, retry or recover.
   *
   * @param responses the response of each other Active replica
   * @param markedStaleAgain whether the replica was marked stale again since the requests were sent
   * @param connectivity this peer's connection to the cluster; the replica waits longer for
   *     unresponsive peers if it could have been marked Dead without learning of it
   * @param upToDate whether no peer is known to have newer metadata; otherwise the replicas may
   *     have moved
   * @param waited time since the first attempt
   */
  static Verdict decide(
      Collection<CatchUpResponse> responses,
      boolean markedStaleAgain,
      Connectivity connectivity,
      boolean upToDate,
      Duration waited) {
    if (responses.contains(CatchUpResponse.WAL_TRUNCATED)) {
      return Verdict.GIVE_UP;
    }
    if (responses.contains(CatchUpResponse.LOG_FAILED)) {
      return Verdict.ASK_AGAIN_LATER;
    }
    var silence = connectivity == Connectivity.MAJORITY ? STARTUP_TIMEOUT : UNREACHABLE_TIMEOUT;
    boolean open =
        markedStaleAgain
            || responses.contains(CatchUpResponse.NEEDS_RECOVERY)
            || (connectivity != Connectivity.FOLLOWS_LOG
                && responses.contains(CatchUpResponse.CAUGHT_UP))
            || (!upToDate && !responses.isEmpty() && waited.compareTo(silence) < 0)
            || (responses.contains(CatchUpResponse.NOT_OPEN)
                && waited.compareTo(STARTUP_TIMEOUT) < 0)
            || (responses.contains(CatchUpResponse.UNREACHABLE) && waited.compareTo(silence) < 0);
    return open ? Verdict.ASK_AGAIN : Verdict.SERVE;
  }
}
