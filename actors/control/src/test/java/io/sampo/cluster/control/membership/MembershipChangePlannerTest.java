package io.sampo.cluster.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.MembershipChange.AddLearner;
import io.sampo.cluster.raft.MembershipChange.Promote;
import io.sampo.cluster.raft.MembershipChange.Remove;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MembershipChangePlannerTest {
  private static final long COMMIT = 100;
  private static final MemberId A = member(1, 0);
  private static final MemberId B = member(2, 0);
  private static final MemberId C = member(3, 0);
  private static final MemberId D = member(4, 0);

  static LongStream seeds() {
    var one = Long.getLong("seed");
    return one == null ? LongStream.range(0, 200) : LongStream.of(one);
  }

  private static MemberId member(long peer, int life) {
    return MemberId.of(new PeerId(peer), life);
  }

  private static PeerRegistry book(MemberId... members) {
    return book(Set.of(members));
  }

  private static PeerRegistry book(Set<MemberId> members) {
    var known = new TreeMap<Long, PeerRegistry.Peer>();
    members.forEach(member ->
        known.put(
            member.peer().value(),
            new PeerRegistry.Peer(member.value(), "http://p", "1", new UUID(0, 0))));
    return new PeerRegistry(known, new TreeMap<>());
  }

  private static RaftMemberStatus view(
      Set<MemberId> members, Set<MemberId> voters, Map<MemberId, Long> matched) {
    return view(members, voters, matched, members);
  }

  private static RaftMemberStatus view(
      Set<MemberId> members,
      Set<MemberId> voters,
      Map<MemberId, Long> matched,
      Set<MemberId> steady) {
    var self = voters.iterator().next();
    return new RaftMemberStatus(
        self,
        RaftMemberStatus.Role.LEADER,
        1,
        Optional.of(self),
        members,
        voters,
        COMMIT,
        COMMIT,
        COMMIT,
        matched,
        steady,
        new RaftMemberStatus.Condition.Working(),
        0);
  }

  private static Optional<MembershipChange> next(
      Set<MemberId> members, Set<MemberId> voters, Map<MemberId, Long> matched, PeerRegistry book) {
    return next(view(members, voters, matched), book);
  }

  private static Optional<MembershipChange> next(RaftMemberStatus view, PeerRegistry peers) {
    return new MembershipChangePlanner(5, Duration.ofSeconds(1), () -> 0)
        .next(view, peers, CatalogState.EMPTY);
  }

  @Test
  void nothingChangesWhenRaftMembersMatchThePeerList() {
    assertThat(next(Set.of(A, B), Set.of(A, B), Map.of(B, COMMIT), book(A, B))).isEmpty();
  }

  @Test
  void aNewPeerBecomesALearner() {
    assertThat(next(Set.of(A), Set.of(A), Map.of(), book(A, B))).contains(new AddLearner(B));
  }

  @Test
  void aCaughtUpLearnerBecomesAVoter() {
    assertThat(next(Set.of(A, B), Set.of(A), Map.of(B, COMMIT), book(A, B)))
        .contains(new Promote(B));
  }

  @Test
  void anUnstableLearnerIsNotPromoted() {
    var matched = Map.of(B, COMMIT, C, COMMIT);
    var one = view(Set.of(A, B, C), Set.of(A), matched, Set.of(C));
    var none = view(Set.of(A, B, C), Set.of(A), matched, Set.of());
    assertThat(next(one, book(A, B, C))).contains(new Promote(C));
    assertThat(next(none, book(A, B, C))).isEmpty();
  }

  @Test
  void aLaggingLearnerIsNotPromoted() {
    assertThat(next(Set.of(A, B), Set.of(A), Map.of(B, COMMIT - 1), book(A, B))).isEmpty();
    assertThat(next(Set.of(A, B), Set.of(A), Map.of(), book(A, B))).isEmpty();
  }

  @Test
  void aLearnerThatIsBehindDoesNotHoldUpAnother() {
    assertThat(next(Set.of(A, B, C), Set.of(A), Map.of(C, COMMIT), book(A, B, C)))
        .contains(new Promote(C));
    assertThat(next(Set.of(A, B), Set.of(A), Map.of(), book(A, B, C))).contains(new AddLearner(C));
  }

  @Test
  void theNumberOfLearnersIsUnlimited() {
    assertThat(next(Set.of(A, B, C), Set.of(A), Map.of(), book(A, B, C, D)))
        .contains(new AddLearner(D));
  }

  @Test
  void aPeerRemovedFromThePeerListIsRemovedFirst() {
    assertThat(next(Set.of(A, B, C), Set.of(A, B), Map.of(C, COMMIT), book(A, C, D)))
        .contains(new Remove(B));
    assertThat(next(Set.of(A, B, C), Set.of(A, B), Map.of(C, COMMIT), book(A, B)))
        .contains(new Remove(C));
  }

  private static PeerRegistry leaving(PeerRegistry peers, MemberId... leaving) {
    var ids = new TreeSet<Long>();
    Stream.of(leaving).forEach(member -> ids.add(member.peer().value()));
    return new PeerRegistry(peers.known(), peers.lives(), ids);
  }

  /** Returns the view of leader A, in which all members vote. */
  private static RaftMemberStatus ledByA(Set<MemberId> voters, Set<MemberId> steady, long last) {
    return new RaftMemberStatus(
        A,
        RaftMemberStatus.Role.LEADER,
        1,
        Optional.of(A),
        voters,
        voters,
        COMMIT,
        COMMIT,
        last,
        Map.of(),
        steady,
        new RaftMemberStatus.Condition.Working(),
        0);
  }

  @Test
  void aLeavingPeerIsDeregisteredOnlyAfterItsRemovalIsCommitted() {
    var peers = leaving(book(A, B), B);
    var planner = new MembershipChangePlanner(5, Duration.ofSeconds(1), () -> 0);
    var before = ledByA(Set.of(A, B), Set.of(B), COMMIT);
    assertThat(planner.departed(before, peers)).isEmpty();
    assertThat(planner.next(before, peers, CatalogState.EMPTY)).contains(new Remove(B));

    var appended = ledByA(Set.of(A), Set.of(), COMMIT + 1);
    assertThat(planner.departed(appended, peers)).isEmpty();

    var committed = StatusTestPeer.at(appended, COMMIT + 1, COMMIT + 1);
    assertThat(planner.departed(committed, peers)).contains(B);
    assertThat(planner.next(committed, peers, CatalogState.EMPTY)).isEmpty();
  }

  @Test
  void aNewLeaderDoesNotActOnARegistryThatIsBehindItsLog() {
    assertThat(next(ledByA(Set.of(A, B), Set.of(B), COMMIT + 1), book(A, C))).isEmpty();
  }

  @Test
  void aLeavingVoterStaysWhileTheMajorityNeedsIt() {
    var view = ledByA(Set.of(A, B, C), Set.of(B), COMMIT);

    assertThat(next(view, leaving(book(A, B, C), B))).isEmpty();
    assertThat(next(view, leaving(book(A, B, C), B, C))).contains(new Remove(C));
  }

  @Test
  void aLeavingLeaderGoesLast() {
    var view = ledByA(Set.of(A, B, C), Set.of(B, C), COMMIT);

    assertThat(next(view, leaving(book(A, B, C), A, B))).contains(new Remove(B));
  }

  @Test
  void anOldMemberIsReplacedByTheNewOne() {
    var reborn = member(2, 1);
    assertThat(next(Set.of(A, B), Set.of(A, B), Map.of(), book(A, reborn))).contains(new Remove(B));
    assertThat(next(Set.of(A), Set.of(A), Map.of(), book(A, reborn)))
        .contains(new AddLearner(reborn));
  }

  @Test
  void theLastVoterIsNotRemoved() {
    assertThat(next(Set.of(A), Set.of(A), Map.of(), book())).isEmpty();
    assertThat(next(Set.of(A), Set.of(A), Map.of(), book(B))).contains(new AddLearner(B));
    assertThat(next(Set.of(A, B), Set.of(A), Map.of(B, COMMIT), book(B))).contains(new Promote(B));
    assertThat(next(Set.of(A, B), Set.of(A, B), Map.of(), book(B))).contains(new Remove(A));
  }

  /** A failure prints its seed; {@code -Dseed=N} runs only that seed. */
  @ParameterizedTest
  @MethodSource("seeds")
  void raftMembersConvergeToAChangingPeerList(long seed) {
    var random = new Random(seed);
    var members = new HashSet<>(Set.of(A));
    var voters = new HashSet<>(Set.of(A));
    var wanted = new HashSet<>(Set.of(A));
    var matched = new HashMap<MemberId, Long>();
    for (int step = 0; step < 100; step++) {
      if (random.nextInt(3) == 0) {
        var peer = 1 + random.nextInt(7);
        var known = wanted.removeIf(member -> member.peer().value() == peer);
        if (!known || random.nextBoolean()) {
          wanted.add(member(peer, random.nextInt(3)));
        }
      }
      members.forEach(member -> matched.put(member, COMMIT - random.nextInt(2)));
      follow(seed, members, voters, matched, wanted);
    }
    for (int step = 0; step < 40; step++) {
      members.forEach(member -> matched.put(member, COMMIT));
      follow(seed, members, voters, matched, wanted);
    }
    if (wanted.isEmpty()) {
      assertThat(voters).as("seed %d", seed).hasSize(1);
    } else {
      assertThat(members).as("seed %d", seed).isEqualTo(wanted);
      assertThat(voters).as("seed %d", seed).hasSize(Math.min(5, wanted.size()));
    }
    assertThat(next(members, voters, matched, book(wanted))).as("seed %d", seed).isEmpty();
  }

  private static void follow(
      long seed,
      Set<MemberId> members,
      Set<MemberId> voters,
      Map<MemberId, Long> matched,
      Set<MemberId> wanted) {
    var change = next(members, voters, matched, book(wanted));
    if (change.isEmpty()) {
      return;
    }
    switch (change.get()) {
      case AddLearner(var member) -> {
        assertThat(members.add(member)).as("seed %d: %s is new", seed, member).isTrue();
        assertThat(wanted).as("seed %d", seed).contains(member);
      }
      case Promote(var member) -> {
        assertThat(voters.add(member)).as("seed %d: %s learns", seed, member).isTrue();
        assertThat(matched.get(member)).as("seed %d", seed).isEqualTo(COMMIT);
      }
      case MembershipChange.Demote(var member) ->
          throw new AssertionError("seed %d: healthy voter %s is demoted".formatted(seed, member));
      case Remove(var member) -> {
        assertThat(wanted).as("seed %d", seed).doesNotContain(member);
        assertThat(members.remove(member)).as("seed %d: %s is here", seed, member).isTrue();
        voters.remove(member);
      }
    }
    assertThat(voters).as("seed %d", seed).isNotEmpty();
  }
}
