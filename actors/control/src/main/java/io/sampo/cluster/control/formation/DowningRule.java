package io.sampo.cluster.control.formation;

import io.sampo.cluster.raft.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Decides which members of the coordinator's Pekko cluster to down. Has no side effects. */
final class DowningRule {
  private DowningRule() {}

  /**
   * How long an unreachable Pekko cluster member is tolerated before it is downed, if it cannot be
   * matched to any known peer.
   */
  private static final Duration UNKNOWN_UNREACHABLE = Duration.ofSeconds(4);

  /**
   * A Pekko cluster member that the Raft leader may down.
   *
   * @param owner the peer that runs the member, if known from a heartbeat
   * @param announced the actor system uid in the peer's current heartbeat, if any
   * @param lost true if the peer counts as failed
   * @param unreachableFor how long Pekko has considered it unreachable; empty if reachable
   */
  record Candidate(
      Optional<MemberId> owner,
      long uid,
      Optional<Long> announced,
      boolean lost,
      Optional<Duration> unreachableFor) {}

  /** Returns the reason to down the candidate, if any, given the Raft group's members. */
  static Optional<String> reason(Candidate candidate, Set<MemberId> members) {
    if (candidate.owner().isEmpty()) {
      return candidate
          .unreachableFor()
          .filter(age -> age.compareTo(UNKNOWN_UNREACHABLE) > 0)
          .map(age -> "unreachable for " + age.toSeconds() + " s");
    }
    var owner = candidate.owner().get();
    if (!members.contains(owner)) {
      return Optional.of("removed from the cluster");
    }
    if (candidate.lost()) {
      return Optional.of("it is down or unfit");
    }
    return candidate.announced().isPresent() && candidate.announced().get() != candidate.uid()
        ? Optional.of("its control plane has restarted")
        : Optional.empty();
  }
}
