package io.sampo.cluster.raft;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * An immutable snapshot of one member's Raft status.
 *
 * @param leader empty if no leader is known
 * @param members voters and learners, according to the latest membership entry in the log
 * @param voters the voting members
 * @param commit the commit index
 * @param applied index of the last entry applied to the local state machine
 * @param last index of the last entry in the local log
 * @param matched on the leader, each follower's match index
 * @param steady on the leader, the followers that have responded regularly for a full leader
 *     timeout
 * @param tickNanos when the Raft thread last ran, in {@code System.nanoTime} units
 */
public record RaftMemberStatus(
    MemberId self,
    Role role,
    int term,
    Optional<MemberId> leader,
    Set<MemberId> members,
    Set<MemberId> voters,
    long commit,
    long applied,
    long last,
    Map<MemberId, Long> matched,
    Set<MemberId> steady,
    Condition condition,
    long tickNanos) {

  public RaftMemberStatus {
    members = Set.copyOf(members);
    voters = Set.copyOf(voters);
    matched = Map.copyOf(matched);
    steady = Set.copyOf(steady);
  }

  public enum Role {
    LEADER,
    CANDIDATE,
    FOLLOWER,
    LEARNER
  }

  /** The health of the local member. */
  public sealed interface Condition {
    /** The member is running normally. */
    record Working() implements Condition {}

    /** The member was stopped or removed from the group. */
    record Stopped() implements Condition {}

    /** The member's storage failed; it restarts after a backoff. */
    record Failed(String reason, boolean isDiskFull) implements Condition {}
  }

  /** Returns the status of a member that has not read its log. */
  public static RaftMemberStatus initial(
      MemberId self, Set<MemberId> voters, Condition condition, long nowNanos) {
    return new RaftMemberStatus(
        self,
        Role.FOLLOWER,
        0,
        Optional.empty(),
        voters,
        voters,
        0,
        0,
        0,
        Map.of(),
        Set.of(),
        condition,
        nowNanos);
  }

  public boolean leads() {
    return role == Role.LEADER && condition instanceof Condition.Working;
  }

  public boolean votes() {
    return voters.contains(self);
  }

  /**
   * Returns false if certainly no voter passes the test. The latest membership entry can be lost
   * until it is committed, and a member that is not listed in it knows too little.
   */
  public boolean mayVote(Predicate<MemberId> member) {
    return commit < last || !members.contains(self) || voters.stream().anyMatch(member);
  }
}
