package io.sampo.cluster.control.membership;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.RaftMemberStatus;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects the next promotion or demotion on the Raft leader. Has no side effects. A vote moves in
 * two single-member changes, each of which leaves a responsive majority.
 *
 * @param lost the voters that have been unresponsive for too long
 * @param zone a member's zone; empty text if it has none
 * @param isListener tests for a listener node, which votes only if no other member can
 */
record VoterSelector(
    RaftMemberStatus view,
    int maxVoters,
    Set<MemberId> lost,
    Function<MemberId, String> zone,
    Predicate<MemberId> isListener) {
  /** Fewer voters tolerate no failure, so shrinking further gains nothing. */
  private static final int MIN_VOTERS = 3;

  Optional<MembershipChange> next() {
    return demoteLost()
        .or(this::fillVacancy)
        .or(this::demoteSurplus)
        .or(this::replaceListener)
        .or(this::spreadOverZones);
  }

  private Optional<MembershipChange> demoteLost() {
    return view.voters().size() > MIN_VOTERS
        ? demotable().filter(lost::contains).findFirst().map(MembershipChange.Demote::new)
        : Optional.empty();
  }

  private Optional<MembershipChange> fillVacancy() {
    long staying = view.voters().size() - demotable().filter(lost::contains).count();
    return staying < maxVoters ? promote(_ -> true) : Optional.empty();
  }

  private Optional<MembershipChange> demoteSurplus() {
    return view.voters().size() > maxVoters
        ? demotable()
            .max(
                Comparator.comparing((MemberId voter) -> !responds(voter))
                    .thenComparing(isListener::test)
                    .thenComparingLong(this::votersInZoneOf))
            .map(MembershipChange.Demote::new)
        : Optional.empty();
  }

  /** Adds a normal voter, which makes a listener's vote surplus. */
  private Optional<MembershipChange> replaceListener() {
    return view.voters().stream().allMatch(this::responds) && demotable().anyMatch(isListener)
        ? promote(isListener.negate())
        : Optional.empty();
  }

  /**
   * Adds a voter in an underrepresented zone, which makes one in the fullest zone surplus. Skips
   * learners without a zone, because a new peer publishes its zone only after joining.
   */
  private Optional<MembershipChange> spreadOverZones() {
    if (!view.voters().stream().allMatch(this::responds)) {
      return Optional.empty();
    }
    long fullest = view.voters().stream().mapToLong(this::votersInZoneOf).max().orElse(0);
    return promote(learner ->
        !isListener.test(learner)
            && !zone.apply(learner).isEmpty()
            && fullest - votersInZoneOf(learner) > 1);
  }

  /** Promotes only a stable learner: in a group of two, a new voter that stalls blocks commits. */
  private Optional<MembershipChange> promote(Predicate<MemberId> eligible) {
    return view.members().stream()
        .filter(member -> !view.voters().contains(member) && responds(member))
        .filter(learner -> view.matched().getOrDefault(learner, 0L) >= view.commit())
        .filter(eligible)
        .sorted()
        .min(Comparator.comparing(isListener::test).thenComparingLong(this::votersInZoneOf))
        .map(MembershipChange.Promote::new);
  }

  private Stream<MemberId> demotable() {
    var responsive = view.voters().stream().filter(this::responds).toList();
    int remaining = view.voters().size() - 1;
    return view.voters().stream()
        .filter(voter -> !voter.equals(view.self()))
        .filter(voter -> responsive.size() - (responds(voter) ? 1 : 0) > remaining / 2)
        .sorted();
  }

  private boolean responds(MemberId member) {
    return member.equals(view.self()) || view.steady().contains(member);
  }

  private long votersInZoneOf(MemberId member) {
    return view.voters().stream().map(zone).filter(zone.apply(member)::equals).count();
  }
}
