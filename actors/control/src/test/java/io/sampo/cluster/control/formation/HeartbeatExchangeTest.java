package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the exchanges of a cluster in virtual time. */
class HeartbeatExchangeTest {
  private static final int SIZE = 14;
  private static final int PERIOD_MILLIS = 250;
  private static final int SEEDS = 3;

  /**
   * A change, and the mean milliseconds in which all peers learned of it when relays sent every
   * heartbeat in full: on a sound network, and on one that loses, repeats or delays a tenth.
   */
  enum Event {
    LEARNER_CHANGES(376, 483, cluster -> cluster.last().cold = true),
    CATALOG_CHANGES(433, 893, cluster -> cluster.peers.forEach(peer -> peer.index++)),
    LEARNER_DIES(2160, 2166, cluster -> cluster.last().runs = false),
    LEARNER_RESTARTS(230, 230, cluster -> cluster.restart(cluster.last())),
    VOTER_RESTARTS(193, 303, cluster -> cluster.restart(cluster.peers.getFirst())),
    TWO_VOTERS_DIE(
        2110, 2116, cluster -> cluster.peers.subList(0, 2).forEach(peer -> peer.runs = false)),
    VOTERS_CHANGE(
        413,
        723,
        cluster -> {
          cluster.voters = cluster.ids(3, 8);
          cluster.last().cold = true;
        }),
    PEER_JOINS(126, 256, Cluster::add);

    private final long soundMillis;
    private final long faultyMillis;

    @SuppressWarnings("ImmutableEnumChecker") // the actions have no state
    private final Consumer<Cluster> action;

    Event(long soundMillis, long faultyMillis, Consumer<Cluster> action) {
      this.soundMillis = soundMillis;
      this.faultyMillis = faultyMillis;
      this.action = action;
    }
  }

  @ParameterizedTest
  @EnumSource
  void convergesAsQuicklyAsWithWholeHeartbeats(Event event) {
    assertThat(meanMillisToConverge(event, 0))
        .isLessThanOrEqualTo(event.soundMillis + PERIOD_MILLIS / 4);
    assertThat(meanMillisToConverge(event, 0.1))
        .isLessThanOrEqualTo(event.faultyMillis + PERIOD_MILLIS);
  }

  private static long meanMillisToConverge(Event event, double faults) {
    long sum = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      var cluster = new Cluster(seed);
      cluster.faults = faults;
      event.action.accept(cluster);
      long start = cluster.now;
      while (!cluster.all(Peer::knows)) {
        assertThat(cluster.now - start).isLessThan(5_000);
        cluster.run(10);
      }
      sum += cluster.now - start;
    }
    return sum / SEEDS;
  }

  @Test
  void lostRepeatedAndReorderedMessagesMakeNobodySeemDown() {
    var cluster = new Cluster(1);
    cluster.faults = 0.2;
    for (int round = 0; round < 400; round++) {
      cluster.peers.get(round % SIZE).cold ^= true;
      cluster.run(50);
      assertThat(cluster.all((one, other) -> one.heartbeatOf(other).isPresent())).isTrue();
    }
  }

  @Test
  void aLearnerSeesThatOnePeerIsAheadAndOneBehind() {
    var cluster = new Cluster(1);
    cluster.peers.get(10).index = 9;
    cluster.peers.get(11).index = 3;
    cluster.run(3 * PERIOD_MILLIS);

    var indexes =
        cluster.peers.stream()
            .flatMap(peer -> cluster.last().heartbeatOf(peer).stream())
            .mapToLong(Heartbeat::catalogIndex)
            .summaryStatistics();
    assertThat(indexes.getMin()).isEqualTo(3);
    assertThat(indexes.getMax()).isEqualTo(9);
    assertThat(
            cluster.all(
                (one, other) -> one.heartbeatOf(other).orElseThrow().catalogIndex() <= other.index))
        .isTrue();
  }

  @Test
  void aVoterGetsTheLearnersHeartbeatsUnrounded() {
    var cluster = new Cluster(1);
    cluster.peers.forEach(peer -> peer.index = peer.id.value());
    cluster.run(3 * PERIOD_MILLIS);

    for (var learner : cluster.peers.subList(5, SIZE)) {
      assertThat(learner.sent)
          .contains(cluster.peers.getFirst().heartbeatOf(learner).orElseThrow().withoutAddress());
    }
  }

  @Test
  void clocksAreFollowedAndNeverSeemBehind() {
    var cluster = new Cluster(1);
    cluster.peers.forEach(peer -> peer.skewMillis = cluster.random.nextInt(-60_000, 60_000));
    cluster.run(11_000); // a clock that is set back is followed after two windows
    assertThat(cluster.all(Peer::knowsClockOf)).isTrue();

    for (long jump : new long[] {3_600_000, -7_200_000}) {
      var learners = cluster.peers.subList(5, SIZE);
      cluster.peers.subList(0, 5).forEach(voter -> voter.skewMillis += jump);
      for (int round = 0; round < 44; round++) {
        cluster.run(PERIOD_MILLIS);
        assertThat(learners).allMatch(one -> learners.stream().allMatch(one::knowsClockOf));
      }
      assertThat(cluster.all(Peer::knowsClockOf)).isTrue();
    }
  }

  @Test
  void whatHasNotChangedIsNotSentAgain() {
    var cluster = new Cluster(1);
    cluster.run(PERIOD_MILLIS);
    int usualBytes = cluster.last().receivedBytes;

    cluster.peers.forEach(peer -> peer.skewMillis = cluster.random.nextInt(60_000));
    cluster.peers.subList(5, 9).forEach(peer -> peer.cold = true);
    cluster.peers.subList(9, 13).forEach(peer -> peer.runs = false);
    cluster.run(3_000);
    cluster.peers.forEach(peer -> peer.index++);
    cluster.run(4 * PERIOD_MILLIS);

    assertThat(cluster.last().receivedBytes).isEqualTo(usualBytes);
  }

  /** Five voters and their learners, which have been running for a second. */
  private static final class Cluster {
    final Random random;
    final List<Peer> peers = new ArrayList<>();
    final Map<MemberId, Peer> byId = new HashMap<>();
    final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    Set<MemberId> voters;
    double faults;
    long now;

    Cluster(long seed) {
      random = new Random(seed);
      IntStream.range(0, SIZE).forEach(_ -> add());
      voters = ids(0, 5);
      run(1_000);
    }

    void add() {
      var peer = new Peer(this, new MemberId(random.nextLong(1, 1L << 53)));
      peers.add(peer);
      byId.put(peer.id, peer);
      after(1 + random.nextInt(PERIOD_MILLIS), peer::beat);
    }

    void restart(Peer peer) {
      peer.runs = false;
      run(1_000);
      peer.start();
    }

    Set<MemberId> ids(int from, int to) {
      return peers.subList(from, to).stream().map(peer -> peer.id).collect(Collectors.toSet());
    }

    Peer last() {
      return peers.getLast();
    }

    Peer peer(MemberId id) {
      return Objects.requireNonNull(byId.get(id));
    }

    boolean all(BiPredicate<Peer, Peer> holds) {
      return peers.stream()
          .filter(one -> one.runs)
          .allMatch(
              one -> peers.stream().allMatch(other -> one == other || holds.test(one, other)));
    }

    void after(long millis, Runnable event) {
      events.computeIfAbsent(now + millis, _ -> new ArrayList<>()).add(event);
    }

    void run(long millis) {
      long end = now + millis;
      while (events.firstKey() <= end) {
        now = events.firstKey();
        events.pollFirstEntry().getValue().forEach(Runnable::run);
      }
      now = end;
    }

    long nanos() {
      return now * 1_000_000;
    }
  }

  private static final class Peer implements HeartbeatExchange.Peers {
    final Cluster cluster;
    final MemberId id;
    final List<Heartbeat> sent = new ArrayList<>();
    PeerLivenessTracker liveness;
    HeartbeatExchange exchange;
    boolean runs;
    boolean cold;
    long index = 5;
    long skewMillis;
    int receivedBytes;

    Peer(Cluster cluster, MemberId id) {
      this.cluster = cluster;
      this.id = id;
      start();
    }

    void start() {
      runs = true;
      liveness = new PeerLivenessTracker(Duration.ofMillis(1_500));
      exchange = new HeartbeatExchange(liveness, this);
    }

    long clockMillis() {
      return 1_800_000_000_000L + cluster.now + skewMillis;
    }

    Optional<Heartbeat> heartbeatOf(Peer other) {
      return liveness.heartbeat(other.id, cluster.nanos());
    }

    boolean knows(Peer other) {
      boolean votes = cluster.voters.contains(other.id);
      return heartbeatOf(other)
          .map(seen ->
              other.runs
                  && seen.report().equals(other.report())
                  && seen.catalogIndex() == other.index
                  && seen.control().filter(Heartbeat.Control::up).isPresent() == votes)
          .orElse(!other.runs);
    }

    /** A cold peer also has a fault, which relays must pass on too. */
    PeerHealth.Report report() {
      return cold
          ? new PeerHealth.Report(
              PeerHealth.Disk.STALLED, PeerHealth.Metadata.BEHIND, PeerHealth.Mode.COLD)
          : PeerHealth.Report.NORMAL;
    }

    /** The other's present may seem up to 40 ms early, and late only by the network's delay. */
    boolean knowsClockOf(Peer other) {
      var present = liveness.onOwnClock(Instant.ofEpochMilli(other.clockMillis()), other.self());
      long errorMillis = present.toEpochMilli() - clockMillis();
      return other == this || (errorMillis >= -40 && errorMillis <= 9);
    }

    void beat() {
      cluster.after(PERIOD_MILLIS, this::beat);
      if (!runs) {
        return;
      }
      boolean votes = cluster.voters.contains(id);
      var control = new Heartbeat.Control("pekko://" + id, -id.value(), votes ? 1 : 0, votes);
      var own =
          new Heartbeat(
              id, clockMillis(), cluster.now % 97, true, index, Optional.of(control), report());
      var raft =
          new RaftMemberStatus(
              id,
              RaftMemberStatus.Role.FOLLOWER,
              1,
              Optional.empty(),
              Set.of(),
              cluster.voters,
              0,
              0,
              0,
              Map.of(),
              Set.of(),
              new RaftMemberStatus.Condition.Working(),
              0);
      sent.add(own.withoutAddress());
      liveness.tick(cluster.nanos());
      exchange.beat(own, raft, Optional.empty(), cluster.nanos());
    }

    @Override
    public PeerId self() {
      return id.peer();
    }

    @Override
    public List<MemberId> others() {
      return cluster.peers.stream().filter(peer -> peer != this).map(peer -> peer.id).toList();
    }

    @Override
    public Optional<Integer> protocolOf(MemberId member) {
      return Optional.of(PeerProtocolVersions.CURRENT);
    }

    @Override
    public void send(MemberId to, byte[] message) {
      var random = cluster.random;
      int copies = random.nextDouble() < cluster.faults ? 0 : 1;
      copies += random.nextDouble() < cluster.faults ? copies : 0;
      for (; copies > 0; copies--) {
        int delay = 1 + random.nextInt(random.nextDouble() < cluster.faults ? 600 : 3);
        cluster.after(delay, () -> cluster.peer(to).receive(message));
      }
    }

    private void receive(byte[] message) {
      if (runs) {
        receivedBytes = message.length;
        assertThat(exchange.receive(message, cluster.nanos(), clockMillis())).isPresent();
      }
    }
  }
}
