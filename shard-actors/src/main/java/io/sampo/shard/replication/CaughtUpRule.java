package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Decides from the responses of other replicas whether a replica that was offline may serve reads.
 * Pure.
 */
final class CaughtUpRule {
  /** How long to wait for a peer that is starting, for example after a power failure. */
  static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

  /**
   * How long to wait for a peer that does not respond. It may be alive, because connections take
   * time right after a start.
   */
  static final Duration LONGEST_SILENCE = Duration.ofSeconds(3);

  private CaughtUpRule() {}

  /** Another replica's response to a catch-up request. */
  enum Said {
    /** This replica now has all operations of the other. */
    EVEN,
    /** The other peer considers this replica out of sync and in need of recovery. */
    NOT_YOU,
    /** This replica is further behind than the other's WAL reaches. */
    TOO_FAR,
    /** This peer cannot log the other's operations. */
    NOT_TAKEN,
    /** The other peer is alive, but its replica is not open yet. */
    NOT_YET,
    /** The other peer is unreachable. */
    GONE,
    /** The other replica is itself out of sync, so its response is ignored. */
    ASIDE
  }

  /** This peer's connectivity to the rest of the cluster. */
  enum Hearing {
    /** It receives committed metadata changes. */
    AGREEMENTS,
    /**
     * It reaches a majority but receives no metadata changes, so its replica may have been
     * deactivated.
     */
    MAJORITY,
    /** It reaches fewer peers than a quorum. */
    TOO_FEW
  }

  /** The action to take for the replica. */
  enum Verdict {
    SERVE,
    ASK_AGAIN,
    /**
     * Retry after a longer delay: each attempt transfers megabytes, and a full disk is not freed
     * quickly.
     */
    ASK_AGAIN_LATER,
    /** Mark the replica Dead, so that a transfer recovers it. */
    GIVE_UP
  }

  /**
   * Returns true if a replica in this state should be marked Dead when it is too far behind. A Dead
   * replica or a transfer target is already being recovered, and marking it Dead would abort every
   * transfer.
   */
  static boolean mayGiveUp(ReplicaState own) {
    return own != ReplicaState.DEAD && !own.isTransferLike();
  }

  /**
   * Returns true if the responses prove that operations are missing. Being considered out of sync
   * proves nothing, because the other peer may not know of a new replica yet.
   */
  static boolean provesBehind(List<Said> said) {
    return said.contains(Said.NOT_TAKEN) || said.contains(Said.TOO_FAR);
  }

  /**
   * Adjusts the responses for a replica that is known to miss operations. It stays behind even if
   * the peers that have them become unreachable.
   */
  static List<Said> whileBehind(List<Said> said, boolean upToDate) {
    boolean silent = said.contains(Said.GONE) && !said.contains(Said.EVEN) && !provesBehind(said);
    return silent && !upToDate ? List.of(Said.NOT_YOU) : said;
  }

  /**
   * Decides whether to serve, retry or recover.
   *
   * @param said the response of each other Active replica
   * @param doubtedAgain whether the replica was marked stale again since the requests were sent
   * @param hearing this peer's connectivity; if a majority may have deactivated the replica without
   *     its knowledge, it waits longer for silent peers
   * @param upToDate whether no peer is known to have newer metadata; otherwise the replicas may
   *     have moved
   * @param waited time since the first attempt
   */
  static Verdict decide(
      Collection<Said> said,
      boolean doubtedAgain,
      Hearing hearing,
      boolean upToDate,
      Duration waited) {
    if (said.contains(Said.TOO_FAR)) {
      return Verdict.GIVE_UP;
    }
    if (said.contains(Said.NOT_TAKEN)) {
      return Verdict.ASK_AGAIN_LATER;
    }
    var silence = hearing == Hearing.MAJORITY ? LONGEST_WAIT : LONGEST_SILENCE;
    boolean open =
        doubtedAgain
            || said.contains(Said.NOT_YOU)
            || (hearing != Hearing.AGREEMENTS && said.contains(Said.EVEN))
            || (!upToDate && !said.isEmpty() && waited.compareTo(silence) < 0)
            || (said.contains(Said.NOT_YET) && waited.compareTo(LONGEST_WAIT) < 0)
            || (said.contains(Said.GONE) && waited.compareTo(silence) < 0);
    return open ? Verdict.ASK_AGAIN : Verdict.SERVE;
  }
}
