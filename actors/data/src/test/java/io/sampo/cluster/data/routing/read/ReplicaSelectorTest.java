package io.sampo.cluster.data.routing.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.routing.read.ReplicaSelector.Tier;
import io.sampo.cluster.raft.EventScheduler;
import io.sampo.shard.replication.ReadFanOutSettings;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a shard with three remote replicas, in virtual time. */
class ReplicaSelectorTest {
  private static final long MILLIS = 1_000_000;
  private static final long DELAY = 50 * MILLIS;
  private static final int READS = 1000;
  private static final PeerId A = new PeerId(1);
  private static final PeerId B = new PeerId(2);
  private static final PeerId C = new PeerId(3);

  /** Hedging runs in real time, and would hide a bad choice. */
  private static final ReadFanOutSettings NO_HEDGING =
      new ReadFanOutSettings(0, Duration.ofDays(1));

  private final EventScheduler time = new EventScheduler();
  private final Random random = new Random(1);
  private final Map<PeerId, Long> delays = new HashMap<>();
  private final Map<PeerId, Rejection> errors = new HashMap<>();
  private final Map<PeerId, Tier> tiers = new HashMap<>();
  private final List<PeerId> asked = new ArrayList<>();
  private final List<PeerId> served = new ArrayList<>();
  private final ReplicaSelector selector = new ReplicaSelector(this::replica, time::nowNanos);
  private double expensiveShare;
  private long costNanos;
  private int waited;

  /** Returns a replica that, like a real one, needs the request's memory for its response. */
  private ShardReader replica(PeerId peer) {
    return new ShardReader() {
      @Override
      public <R> CompletionStage<R> read(ShardReadRequest<R> request, Deadline deadline) {
        asked.add(peer);
        var error = errors.get(peer);
        if (error != null) {
          throw new RejectedException(error);
        }
        var arrived = new CompletableFuture<Void>();
        time.after(
            costNanos + random.nextLong(MILLIS) + delays.getOrDefault(peer, 0L),
            () -> arrived.complete(null));
        return arrived
            .thenCompose(_ -> deadline.memory().growAsync(1))
            .thenApply(_ -> request.respond(peer.value()));
      }
    };
  }

  private List<PeerId> order() {
    return selector.order(List.of(A, B, C), peer -> tiers.getOrDefault(peer, Tier.OTHER_ZONE));
  }

  private void read(int reads, long pauseNanos) {
    asked.clear();
    served.clear();
    waited = 0;
    for (int i = 0; i < reads; i++) {
      long start = time.nowNanos();
      costNanos = random.nextDouble() < expensiveShare ? 20 * MILLIS : MILLIS;
      var memory = ChildMemoryReservation.within(Reservation.UNLIMITED);
      new QuorumShardReader(
              order().stream().map(selector::view).toList(), ReadQuorum.ONE, NO_HEDGING, null)
          .read(
              new ShardReadRequest.Count(Filter.ALL, true),
              Deadline.in("Count", Duration.ofDays(1)).reserving(memory))
          .thenAccept(peer -> {
            memory.close();
            served.add(new PeerId(peer));
            waited += time.nowNanos() - start >= DELAY ? 1 : 0;
          });
      time.run(pauseNanos, () -> false);
    }
    time.run(2 * DELAY, () -> false);
  }

  private void read() {
    read(READS, 5 * MILLIS);
  }

  private int servedBy(PeerId peer) {
    return Collections.frequency(served, peer);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 10, 100, 10_000})
  void atMostTwoPercentOfReadsWaitForADelayedReplica(long pauseMillis) {
    read(100, pauseMillis * MILLIS);
    delays.put(A, DELAY);

    read(2 * READS, pauseMillis * MILLIS);

    assertThat(served).hasSize(2 * READS);
    assertThat(waited).isBetween(1, served.size() / 50);
    assertThat(servedBy(B)).isBetween(950, 1050);
  }

  @Test
  void equallyFastReplicasTakeTurnsWithoutProbes() {
    read();

    assertThat(asked).hasSize(READS);
    assertThat(List.of(servedBy(A), servedBy(B), servedBy(C))).containsOnly(333, 334);
  }

  @Test
  void theOwnZoneServesExceptWhileItIsSlow() {
    tiers.put(A, Tier.OWN_ZONE);
    read();
    assertThat(served).containsOnly(A);
    assertThat(asked).hasSizeBetween(READS + 1, READS + 40);

    delays.put(A, DELAY);
    read();
    assertThat(waited).isLessThanOrEqualTo(20);

    // Tolerable, though every probe now responds after its request has ended.
    delays.put(A, MILLIS);
    read();
    assertThat(servedBy(A)).isGreaterThan(900);
  }

  @Test
  void expensiveRequestsDoNotMakeAReplicaSlow() {
    tiers.put(A, Tier.OWN_ZONE);
    expensiveShare = 0.2;

    read(READS, 25 * MILLIS);

    assertThat(served).containsOnly(A);
  }

  private void readFrom(PeerId peer, ShardReadRequest<?> request, long nanos) {
    costNanos = nanos;
    selector.view(peer).read(request, Deadline.in("Read", Duration.ofDays(1)));
    time.run(3 * DELAY, () -> false);
  }

  private static ShardReadRequest<?> scroll(int limit, VectorSelector vectors) {
    return new ShardReadRequest.Scroll(null, limit, Filter.ALL, PayloadSelector.ALL, vectors);
  }

  private List<Long> slowPeers() {
    return selector.latencies().stream()
        .filter(PeerReadLatencyReport::slow)
        .map(PeerReadLatencyReport::peer)
        .toList();
  }

  static List<ShardReadRequest<?>> largeReads() {
    return List.of(
        scroll(500, VectorSelector.NONE),
        scroll(10, VectorSelector.ALL),
        new ShardReadRequest.Scroll(
            null,
            10,
            Filter.must(new Condition.HasVector("v")),
            PayloadSelector.ALL,
            VectorSelector.NONE),
        new ShardReadRequest.ComputeDigest());
  }

  @ParameterizedTest
  @MethodSource("largeReads")
  void largeReadsDoNotMakeAHealthyReplicaSlow(ShardReadRequest<?> large) {
    tiers.put(A, Tier.OWN_ZONE);
    order().forEach(peer -> readFrom(peer, scroll(10, VectorSelector.NONE), MILLIS));

    IntStream.range(0, 20).forEach(_ -> readFrom(A, large, DELAY));
    assertThat(slowPeers()).isEmpty();
    readFrom(B, large, DELAY);
    assertThat(slowPeers()).isEmpty();
    assertThat(order()).startsWith(A);

    readFrom(B, large, DELAY / 5);
    assertThat(slowPeers()).containsExactly(A.value());
  }

  @Test
  void aSlowReplicaIsFoundEvenIfItGetsOtherKindsOfReads() {
    delays.put(A, DELAY);

    for (int i = 0; i < 60 && slowPeers().isEmpty(); i++) {
      var _ = selector.order(List.of(A, B), _ -> Tier.OTHER_ZONE);
      readFrom(A, scroll(500, VectorSelector.ALL), MILLIS);
      readFrom(B, scroll(10, VectorSelector.NONE), MILLIS);
    }

    assertThat(slowPeers()).containsExactly(A.value());
  }

  @Test
  void aStalledReplicaIsAvoidedBeforeItResponds() {
    read();
    delays.put(A, Duration.ofHours(1).toNanos());

    read();

    assertThat(Collections.frequency(asked, A)).isEqualTo(3);
  }

  @Test
  void aReplicaThatFailsQuicklyIsAvoidedUntilAProbeSucceeds() {
    errors.put(A, new Rejection.Overloaded("no memory"));
    read();
    assertThat(served).hasSize(READS);
    assertThat(Collections.frequency(asked, A)).isLessThan(30);

    errors.clear();
    read();
    assertThat(servedBy(A)).isGreaterThan(300);
  }

  @Test
  void invalidRequestsDoNotCountAgainstAReplica() {
    tiers.put(A, Tier.OWN_ZONE);
    read();
    errors.put(A, new Rejection.BadInput("no such index"));

    read(10, DELAY);

    assertThat(order()).startsWith(A);
  }

  @Test
  void latenciesAreReportedForAMinute() {
    delays.put(A, DELAY);
    read();
    assertThat(PeerReadLatencyReport.combine(selector.latencies().stream()).values())
        .hasSize(3)
        .filteredOn(PeerReadLatencyReport::slow)
        .singleElement()
        .satisfies(slow -> assertThat(slow.nanos()).isBetween(DELAY, DELAY + 2 * MILLIS));

    time.run(Duration.ofMinutes(1).toNanos(), () -> false);
    assertThat(selector.latencies()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {50, 200})
  void prefersASlowReplicaToAWarmingPeerUnlessItIsVerySlow(long delayMillis) {
    tiers.put(A, Tier.WARMING_UP);
    tiers.put(B, Tier.WARMING_UP);
    delays.put(C, delayMillis * MILLIS);

    read();

    assertThat(order().indexOf(C)).isEqualTo(delayMillis < 100 ? 0 : 2);
  }
}
