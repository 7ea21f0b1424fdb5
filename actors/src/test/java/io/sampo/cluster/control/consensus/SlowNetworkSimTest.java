package io.sampo.cluster.control.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs three voters with the default silence limit on a slow network, in virtual time. */
class SlowNetworkSimTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final RaftSettings SETTINGS = new RaftSettings(Duration.ofMillis(1500), 0);

  private final EventScheduler scheduler = new EventScheduler();
  private final AppliedHistory history = new AppliedHistory();
  private final Map<MemberId, SimMember> members = new TreeMap<>();
  private final SimNetwork network =
      new SimNetwork(scheduler, new SplittableRandom(1), this::receive);

  @ParameterizedTest
  @CsvSource({"200,true", "2000,false"})
  void latencyBelowTheSilenceLimitCausesNoElection(int latencyMillis, boolean stable) {
    var first = MemberId.of(new PeerId(1), 0);
    var leader = start(new RaftStartMode.Bootstrap(first, CLUSTER));
    for (int peer = 2; peer <= 3; peer++) {
      var joiner = MemberId.of(new PeerId(peer), 0);
      start(new RaftStartMode.Joiner(joiner, CLUSTER, first));
      leader.change(new MembershipChange.AddLearner(joiner));
      passSecond();
      leader.change(new MembershipChange.Promote(joiner));
      passSecond();
    }
    assertThat(leader.view().voters()).hasSize(3);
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

  private RaftGroup start(RaftStartMode mode) {
    var member =
        new SimMember(
            mode,
            SETTINGS,
            MicroRaftWorkaroundFlag.ALL,
            members.size(),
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
    scheduler.run(Duration.ofSeconds(1).toNanos(), () -> false);
  }
}
