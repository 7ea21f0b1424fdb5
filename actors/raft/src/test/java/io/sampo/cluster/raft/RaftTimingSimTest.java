package io.sampo.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs three voters with the default silence limit in virtual time. */
class RaftTimingSimTest {
  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final RaftSettings SETTINGS = new RaftSettings(Duration.ofMillis(1500), 0);

  private final EventScheduler scheduler = new EventScheduler();
  private final Set<MicroRaftWorkaroundFlag> guards = new HashSet<>(MicroRaftWorkaroundFlag.ALL);
  private final AppliedHistory history = new AppliedHistory();
  private final Map<MemberId, SimMember> members = new TreeMap<>();
  private final SimNetwork network =
      new SimNetwork(scheduler, new SplittableRandom(1), this::receive);

  @ParameterizedTest
  @CsvSource({"200,true", "2000,false"})
  void latencyBelowTheSilenceLimitCausesNoElection(int latencyMillis, boolean stable) {
    var leader = form(0);
    int term = leader.view().term();

    members.keySet().forEach(id -> network.slow(id, Duration.ofMillis(latencyMillis).toNanos()));
    for (int second = 0; second < 30; second++) {
      leader.propose(("op" + second).getBytes(UTF_8));
      passSecond();
    }

    assertThat(leader.view().leads() && leader.view().term() == term).isEqualTo(stable);
    assertThat(history.size() == 30).isEqualTo(stable);
    assertThat(history.violation()).isNull();
  }

  /** Leaves the coordinator half a second of twice the silence limit, for its own failover. */
  @ParameterizedTest
  @MethodSource("seeds")
  void twoCommitsFollowACrashOfTheLeaderWithinTwoAndAHalfSeconds(int seed) {
    var leader = form(seed).view().self();
    scheduler.run(new SplittableRandom(seed).nextLong(SECOND_NANOS), () -> false);
    long deadlineNanos = scheduler.nowNanos() + Duration.ofMillis(2500).toNanos();

    var crashed = Objects.requireNonNull(members.remove(leader));
    crashed.crash();

    assertThat(commit("declare dead", deadlineNanos)).isTrue();
    assertThat(commit("claim leadership", deadlineNanos)).isTrue();
  }

  @ParameterizedTest
  @MethodSource("slowVotes")
  void slowVotersElectALeaderThatLasts(int diskMillis, int latencyMillis, int seed) {
    var former = Objects.requireNonNull(members.get(form(seed).view().self()));
    for (var member : members.values()) {
      member.delayWrites(Duration.ofMillis(diskMillis).toNanos());
      network.slow(member.id(), Duration.ofMillis(latencyMillis).toNanos());
    }

    former.crash();
    if (seed % 2 == 0) {
      former.start();
    } else {
      members.remove(former.id());
    }
    scheduler.run(20 * SECOND_NANOS, () -> false);

    var leader = leader().orElseThrow();
    int term = leader.view().term();
    assertThat(commit("op", scheduler.nowNanos() + 5 * SECOND_NANOS)).isTrue();
    scheduler.run(20 * SECOND_NANOS, () -> false);
    assertThat(leader.view().term()).isEqualTo(term);
  }

  /** The store has two copies, so each of its writes takes two syncs. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void aLeaderLastsThroughManyCommitsWithSyncsOf200Millis(int seed) {
    var leader = form(seed);
    int term = leader.view().term();
    members.values().forEach(member -> member.delayWrites(Duration.ofMillis(2 * 200).toNanos()));

    for (int op = 0; op < 20; op++) {
      assertThat(commit("op" + op, scheduler.nowNanos() + 5 * SECOND_NANOS)).isTrue();
    }

    assertThat(leader.view().term()).isEqualTo(term);
  }

  @Test
  void slowVotersElectNoLeaderWithoutTheBackoff() {
    guards.remove(MicroRaftWorkaroundFlag.HASTY_ELECTIONS);
    Objects.requireNonNull(members.remove(form(1).view().self())).crash();
    members.values().forEach(member -> member.delayWrites(Duration.ofMillis(400).toNanos()));

    assertThat(commit("op", scheduler.nowNanos() + 60 * SECOND_NANOS)).isFalse();
  }

  static Stream<Arguments> slowVotes() {
    // With random holds, the last two seeds split the vote again and again.
    return IntStream.concat(IntStream.range(0, 10), IntStream.of(19, 36))
        .boxed()
        .flatMap(seed ->
            Stream.of(
                Arguments.of(200, 0, seed),
                Arguments.of(400, 0, seed),
                Arguments.of(0, 300, seed)));
  }

  /** Retries as clients do, because a second election can follow the first. */
  private boolean commit(String operation, long deadlineNanos) {
    while (scheduler.nowNanos() < deadlineNanos) {
      var leader = leader();
      if (leader.isPresent()) {
        var result = leader.get().propose(operation.getBytes(UTF_8)).toCompletableFuture();
        scheduler.run(deadlineNanos - scheduler.nowNanos(), result::isDone);
        if (result.state() == Future.State.SUCCESS) {
          return scheduler.nowNanos() <= deadlineNanos;
        }
      }
      scheduler.run(SECOND_NANOS / 20, () -> false);
    }
    return false;
  }

  static IntStream seeds() {
    return IntStream.range(0, 50);
  }

  private Optional<RaftGroup> leader() {
    return members.values().stream()
        .<RaftGroup>map(SimMember::group)
        .filter(group -> group.view().leads())
        .findFirst();
  }

  /** Returns the leader of three voters. The seed also shifts their timers against each other. */
  private RaftGroup form(int seed) {
    var random = new SplittableRandom(seed);
    var first = MemberId.of(new PeerId(1), 0);
    var leader = start(new RaftStartMode.Bootstrap(first, CLUSTER), random);
    for (int peer = 2; peer <= 3; peer++) {
      var joiner = MemberId.of(new PeerId(peer), 0);
      start(new RaftStartMode.Joiner(joiner, CLUSTER, first), random);
      leader.change(new MembershipChange.AddLearner(joiner));
      passSecond();
      leader.change(new MembershipChange.Promote(joiner));
      passSecond();
    }
    assertThat(leader.view().voters()).hasSize(3);
    return leader;
  }

  private RaftGroup start(RaftStartMode mode, SplittableRandom random) {
    scheduler.run(random.nextLong(SECOND_NANOS), () -> false);
    var member =
        new SimMember(
            mode,
            SETTINGS,
            guards,
            random.nextLong(),
            scheduler,
            network,
            history,
            new Trace(scheduler::nowNanos, null));
    members.put(mode.self(), member);
    member.start();
    passSecond();
    return member.group();
  }

  private void receive(MemberId from, MemberId to, byte[] message) {
    var receiver = members.get(to);
    if (receiver != null) {
      receiver.receive(message);
    }
  }

  private void passSecond() {
    scheduler.run(SECOND_NANOS, () -> false);
  }
}
