package io.sampo.cluster.control.formation;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.runtime.Backoff;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when this peer forms, joins or leaves the control cluster, which is the Pekko cluster
 * that hosts the coordinator. Each time the cluster is formed, the Raft log records a new
 * generation number. Only the latest generation is valid. Peers join only through the Raft leader,
 * and only the leader starts a new generation.
 *
 * <p>Pekko need not tell a member that it was removed, so a generation can fall apart into clusters
 * that each run the singletons. The valid one is the Raft leader's, and a member that stays apart
 * from the leader joins again. This class has no side effects.
 */
final class PekkoClusterJoinStateMachine {
  private PekkoClusterJoinStateMachine() {}

  /**
   * Timeouts for joining the Pekko cluster, after which a new actor system tries again. They grow
   * with each failed join, so that a peer short of CPU can finish one.
   */
  private static final Backoff JOIN_TIMEOUTS = Backoff.ofMillis(8_000, 64_000);

  /** How long a member may be apart from the leader. Gossip about a new member takes less. */
  private static final Duration MAX_APART = Duration.ofSeconds(10);

  /**
   * The least timeout of a join, in starts of an actor system. A join runs about as much new code
   * on two peers, and giving up on a peer that is short of CPU only costs it another start.
   */
  private static final int STARTS_PER_JOIN = 8;

  /** This peer's membership state in the Pekko cluster that hosts the coordinator. */
  enum Stage {
    /** Not in any Pekko cluster. */
    OUTSIDE,
    /** Waiting to be admitted to the Pekko cluster. */
    JOINING,
    /** A member of the Pekko cluster with status Up. */
    UP,
    /**
     * This peer's actor system was downed or quarantined by the Pekko cluster, or is shutting down.
     */
    GONE
  }

  /**
   * The inputs for deciding whether to form, join or leave the Pekko cluster.
   *
   * @param formation the cluster's latest generation in the Raft log; each forming increments it
   * @param joined the generation that this actor system has joined; 0 if none
   * @param joinedAt its seed member; empty if it formed the cluster
   * @param inStage the time spent in the current stage
   * @param apart for how long the {@link #leadersSystem} has been no reachable member in this
   *     peer's view
   * @param startup how long this actor system took to start
   * @param failedJoins the joins that have failed since this peer was last a member
   * @param heartbeats the latest heartbeats of the live members
   */
  record Observation(
      RaftMemberStatus raft,
      long formation,
      Stage stage,
      long joined,
      Optional<MemberId> joinedAt,
      Duration inStage,
      Duration apart,
      Duration startup,
      int failedJoins,
      Map<MemberId, Heartbeat> heartbeats) {
    Observation {
      heartbeats = Map.copyOf(heartbeats);
    }

    boolean isOutdated() {
      return joined < formation;
    }

    /** Extends a timeout if this peer is slow. */
    Duration allow(Duration timeout) {
      var slow =
          Collections.min(List.of(startup.multipliedBy(STARTS_PER_JOIN), JOIN_TIMEOUTS.max()));
      return Collections.max(List.of(timeout, slow));
    }

    boolean isIn(MemberId member) {
      var heartbeat = heartbeats.get(member);
      return heartbeat != null
          && formation > 0
          && heartbeat.control().filter(c -> c.up() && c.formation() == formation).isPresent();
    }

    /** Returns the uid of the leader's actor system, if another peer leads and says it is Up. */
    Optional<Long> leadersSystem() {
      return raft.leader()
          .filter(leader -> !leader.equals(raft.self()) && isIn(leader))
          .map(heartbeats::get)
          .flatMap(Heartbeat::control)
          .map(Heartbeat.Control::uid);
    }
  }

  /** What this peer does next to get into the Pekko cluster that hosts the coordinator. */
  sealed interface Action {
    /** Do nothing for now, for the given reason. */
    record Wait(String reason) implements Action {}

    /**
     * Form a new Pekko cluster alone, after committing its sequence {@code number} through Raft.
     */
    record Form(long number) implements Action {}

    /**
     * Join the Pekko cluster with {@code at} as seed node. {@code formation} identifies the
     * cluster; it increases each time the cluster is formed from scratch.
     */
    record Join(long formation, MemberId at) implements Action {}

    /** Transfer Raft leadership to a member that is already in the Pekko cluster. */
    record HandOver(MemberId to) implements Action {}

    /** Replace the actor system with a new one. */
    record Recycle(String reason) implements Action {}

    /** Hand the hosted actors over, leave the Pekko cluster and start a new actor system. */
    record Leave() implements Action {}
  }

  /** Returns true if this peer is Up in the most recently formed Pekko cluster. */
  static boolean isIn(Observation seen) {
    return seen.stage() == Stage.UP && !seen.isOutdated();
  }

  /** Returns another member of the current Pekko cluster, preferably the Raft leader, if any. */
  static Optional<MemberId> relayPeer(Observation seen) {
    var self = seen.raft().self();
    return seen.raft()
        .leader()
        .filter(leader -> !leader.equals(self) && seen.isIn(leader))
        .or(() ->
            seen.heartbeats().keySet().stream()
                .filter(member -> !member.equals(self) && seen.isIn(member))
                .min(Comparator.naturalOrder()));
  }

  /**
   * Decides for a learner of a large cluster. It stays outside, so that Pekko's gossip and
   * connections do not grow with the cluster, and reaches the coordinator through a member.
   */
  static Action stayOutside(Observation seen) {
    return switch (seen.stage()) {
      case OUTSIDE -> new Action.Wait("a learner");
      case UP -> new Action.Leave();
      case JOINING, GONE -> decide(seen);
    };
  }

  static Action decide(Observation seen) {
    return switch (seen.stage()) {
      case GONE -> new Action.Recycle("removed from generation " + seen.joined());
      case UP -> whileUp(seen);
      case JOINING -> whileJoining(seen);
      case OUTSIDE -> whileOutside(seen);
    };
  }

  private static Action outdated(Observation seen) {
    return new Action.Recycle("generation " + seen.formation() + " supersedes " + seen.joined());
  }

  private static Action whileUp(Observation seen) {
    if (seen.isOutdated()) {
      return outdated(seen);
    }
    return seen.apart().compareTo(seen.allow(MAX_APART)) > 0
        ? new Action.Recycle("the Raft leader is no reachable member of this peer's cluster")
        : new Action.Wait("a member");
  }

  private static Action whileJoining(Observation seen) {
    if (seen.isOutdated()) {
      return outdated(seen);
    }
    if (seen.joinedAt().isPresent() && !seen.heartbeats().containsKey(seen.joinedAt().get())) {
      return new Action.Recycle("seed peer " + seen.joinedAt().get() + " is unreachable");
    }
    var timeout = seen.allow(JOIN_TIMEOUTS.after(seen.failedJoins() + 1));
    return seen.inStage().compareTo(timeout) > 0
        ? new Action.Recycle("timed out joining generation " + seen.joined())
        : new Action.Wait("joining");
  }

  private static Action whileOutside(Observation seen) {
    var raft = seen.raft();
    if (!(raft.condition() instanceof RaftMemberStatus.Condition.Working)) {
      return new Action.Wait("consensus does not run here");
    }
    if (raft.leads()) {
      return raft.voters().stream()
          .filter(member -> !member.equals(raft.self()) && seen.isIn(member))
          .min(Comparator.naturalOrder())
          .<Action>map(Action.HandOver::new)
          .orElseGet(() -> new Action.Form(seen.formation() + 1));
    }
    if (raft.leader().isEmpty()) {
      return new Action.Wait("no leader");
    }
    var leader = raft.leader().get();
    return seen.isIn(leader)
        ? new Action.Join(seen.formation(), leader)
        : new Action.Wait("the leader is not in generation " + seen.formation());
  }
}
