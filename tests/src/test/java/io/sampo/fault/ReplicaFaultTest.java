package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterView;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the peer failures that replication should tolerate. All tests share one cluster, which is
 * repaired between them.
 */
@Tag("long")
@Timeout(180)
class ReplicaFaultTest {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration DEAD_LIMIT = Duration.ofSeconds(60);
  private static final Duration ABSENCE = Duration.ofSeconds(5);

  /** Timeout for a JVM start plus the recovery of its replicas. */
  private static final Duration BACK_LIMIT = Duration.ofMinutes(2);

  /**
   * What a request would take at least if it waited for a failed peer. Only medians are compared
   * with it, because a busy machine can delay any single request.
   */
  private static final Duration STALL = Duration.ofMillis(700);

  @TempDir static Path folder;
  private static LocalCluster cluster;

  @RegisterExtension
  final AfterTestExecutionCallback told =
      context -> {
        if (context.getExecutionException().isPresent()) {
          System.out.println(context.getDisplayName() + " failed\n" + cluster.state());
          System.out.println(cluster.logs());
        }
      };

  @BeforeAll
  static void start() {
    cluster = LocalCluster.direct(folder, 3);
    cluster.start();
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  @AfterEach
  void mend() {
    startAll();
    var asked = cluster.peer(0);
    asked.collections().ifPresent(names -> names.forEach(name -> asked.drop(name, DEAD_LIMIT)));
  }

  private static void startAll() {
    for (var peer : cluster.peers()) {
      if (peer.isPaused()) {
        peer.resume();
      } else if (!peer.process().isAlive()) {
        peer.launch();
      }
    }
    cluster.awaitAgreement(START_LIMIT);
  }

  @Test
  void aKilledReplicaIsDeadAndAllEndEqualWhateverAWriteThatNeedsAllIsAnswered() {
    var collection = ReplicatedCollection.create(cluster, 1, 2, 2);
    var alive = collection.holders().getFirst();
    var killed = collection.holders().getLast();
    long id = id(killed);

    killed.kill();
    collection.upsert(alive, 1, 1, "weak");
    cluster.awaitTrue(
        "Dead replica",
        DEAD_LIMIT,
        () ->
            collection
                .states(alive)
                .flatMap(states -> states.state(0, id))
                .filter("Dead"::equals)
                .isPresent());
    assertThat(collection.upsert(alive, 2, 2, "weak")).matches(RequestOutcome::isOk);

    killed.launch();
    collection.awaitActive();
    collection.awaitEqual();
    assertThat(collection.number(killed, 2)).contains(2L);
  }

  @Test
  void withoutAMajorityWritesThatNeedOneReplicaAreAnsweredSoon() {
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var alive = cluster.peer(0);
    assertThat(collection.upsert(alive, 1, 1, "weak")).matches(RequestOutcome::isOk);

    cluster.peer(1).kill();
    cluster.peer(2).kill();

    assertThat(collection.upsert(alive, 1, 2, "weak")).isInstanceOf(RequestOutcome.Responded.class);
    var latencies = new ArrayList<Duration>();
    for (long number = 3; number < 10; number++) {
      long next = number;
      var later = timed(() -> collection.upsert(alive, 1, next, "weak"));
      assertThat(later.answer()).matches(RequestOutcome::isOk);
      latencies.add(later.took());
    }
    assertThat(latencies.stream().sorted().toList().get(latencies.size() / 2)).isLessThan(STALL);
    assertThat(collection.number(alive, 1)).contains(9L);

    startAll();
    collection.awaitActive();
    collection.awaitEqual();
    assertThat(collection.number(cluster.peer(1), 1)).contains(9L);
  }

  @Test
  void aRestartedPeerNeverServesStaleReads() {
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1);
    var fresh = collection.holders().getFirst();
    var restarted = collection.holders().getLast();
    assertThat(collection.upsert(fresh, 1, 1, "weak")).matches(RequestOutcome::isOk);

    restarted.kill();
    // The first write detects the missing replica; the last arrives just before the peer starts
    // serving.
    for (long number = 2; number < 20; number++) {
      assertThat(collection.upsert(fresh, 1, number, "weak")).matches(RequestOutcome::isOk);
    }
    restarted.launch();
    long number = 20;
    int responded = 0;
    long deadline = System.nanoTime() + BACK_LIMIT.toNanos();
    while (responded < 50 || !collection.seesAllActive(fresh)) {
      assertThat(System.nanoTime()).as("back in time").isLessThan(deadline);
      assertThat(collection.upsert(fresh, 1, number, "weak")).matches(RequestOutcome::isOk);
      var seen = collection.number(restarted, 1);
      if (seen.isPresent()) {
        responded++;
        assertThat(seen).contains(number);
      }
      number++;
    }
    collection.awaitEqual();
  }

  @Test
  void aShardWhoseOnlyReplicaIsNotCompleteNeverReadsAsEmpty() {
    var frozen = bystander();
    var asked = cluster.running().stream().filter(peer -> peer != frozen).findFirst().orElseThrow();
    var collection = new ReplicatedCollection(cluster, cluster.newName(), 3, 1);

    frozen.pause();
    collection.ask(asked, 1, Duration.ofSeconds(2));
    for (int i = 0; i < 5; i++) {
      var before = collection.states(asked);
      var count =
          asked.send(
              "POST",
              "/collections/" + collection.name() + "/points/count?timeout=3",
              Optional.of("{}"),
              DEAD_LIMIT);
      var after = collection.states(asked);
      boolean incomplete =
          before.isPresent()
              && after.isPresent()
              && !before.get().areActive()
              && !after.get().areActive();
      assertThat(count.isOk() && incomplete).as("%s says %s", after, count).isFalse();
    }
  }

  @Test
  void aFrozenReplicaStallsRequestsOnlyBriefly() {
    var collection = ReplicatedCollection.create(cluster, 3, 2, 1);
    var frozen = bystander();
    stalls(collection, frozen);
  }

  @Test
  void aFrozenLeaderStallsRequestsOnlyBriefly() {
    var collection = ReplicatedCollection.create(cluster, 3, 2, 1);
    stalls(collection, cluster.leader());
  }

  private static void stalls(ReplicatedCollection collection, Peer frozen) {
    var asked = cluster.running().stream().filter(peer -> peer != frozen).toList();
    for (int point = 1; point <= 60; point++) {
      assertThat(collection.upsert(asked.getFirst(), point, point, "weak"))
          .matches(RequestOutcome::isOk);
    }

    ReplicaLoad.Result result;
    try (var load = ReplicaLoad.start(collection, asked)) {
      frozen.pause();
      int writes = load.writes() + ReplicaLoad.POINTS;
      int reads = load.reads() + 2 * ReplicaLoad.POINTS;
      cluster.awaitTrue(
          "a write and a read of every point while the peer is frozen",
          DEAD_LIMIT,
          () -> load.writes() > writes && load.reads() > reads);
      frozen.resume();
      result = load.end();
    }
    System.out.println("frozen " + frozen + ": " + result);
    collection.awaitActive();
    collection.awaitEqual();
    assertThat(result.failedReads()).isZero();
    assertThat(result.failedWrites()).isZero();
    assertThat(result.medianRead()).isLessThan(STALL);
    assertThat(result.medianWrite()).isLessThan(STALL);
  }

  @Test
  void aKilledPeerFailsNothingAndItsReplicasAreBackAfterAnAbsence() {
    var collection = ReplicatedCollection.create(cluster, 3, 2, 1);
    var killed = bystander();
    var asked = cluster.running().stream().filter(peer -> peer != killed).toList();
    for (int point = 1; point <= 60; point++) {
      assertThat(collection.upsert(asked.getFirst(), point, point, "weak"))
          .matches(RequestOutcome::isOk);
    }
    Duration back;
    ReplicaLoad.Result result;
    try (var load = ReplicaLoad.start(collection, asked)) {
      killed.kill();
      sleep(ABSENCE);
      killed.launch();
      cluster.awaitTrue("answer", START_LIMIT, () -> killed.get("/healthz").isOk());
      long from = System.nanoTime();
      cluster.awaitTrue(
          "active replicas", BACK_LIMIT, () -> collection.seesAllActive(asked.getFirst()));
      back = Duration.ofNanos(System.nanoTime() - from);
      result = load.end();
    }
    System.out.println("killed " + killed + ": active again after " + back + ", " + result);
    collection.awaitEqual();
    assertThat(result.failedReads()).isZero();
    assertThat(result.failedWrites()).isZero();
  }

  @Test
  void strongWritesFailWhileThePeerWithTheHighestIdIsDown() {
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var highest =
        cluster.running().stream()
            .max(Comparator.comparingLong(ReplicaFaultTest::id))
            .orElseThrow();
    var asked = cluster.running().stream().filter(peer -> peer != highest).findAny().orElseThrow();
    assertThat(collection.upsert(asked, 1, 1, "strong")).matches(RequestOutcome::isOk);

    highest.kill();
    for (long number = 2; number < 6; number++) {
      assertThat(collection.upsert(asked, 2, number, "strong").isOk()).isFalse();
      assertThat(collection.upsert(asked, 3, number, "weak")).matches(RequestOutcome::isOk);
    }
    // The first write may fail while it detects that its leader is down.
    collection.upsert(asked, 4, 1, "medium");
    assertThat(collection.upsert(asked, 4, 2, "medium")).matches(RequestOutcome::isOk);

    highest.launch();
    cluster.awaitTrue(
        "strong write", BACK_LIMIT, () -> collection.upsert(asked, 5, 5, "strong").isOk());
    collection.awaitActive();
    collection.awaitEqual();
  }

  @Test
  void ofTwoPeersOneGoesOnWithItsPointsAndRejectsChangesOfMetadata(@TempDir Path own) {
    try (var two = LocalCluster.direct(own, 2)) {
      two.start();
      var collection = ReplicatedCollection.create(two, 2, 2, 1);
      var alive = two.peer(0);
      assertThat(collection.upsert(alive, 1, 1, "weak")).matches(RequestOutcome::isOk);

      two.peer(1).kill();
      collection.upsert(alive, 1, 2, "weak");
      collection.upsert(alive, 2, 2, "weak");
      for (long point = 1; point < 20; point++) {
        assertThat(collection.upsert(alive, point, point + 100, "weak"))
            .matches(RequestOutcome::isOk);
        assertThat(collection.number(alive, point)).contains(point + 100);
      }
      var rejected = alive.create("refused", Duration.ofSeconds(2));
      assertThat(rejected).isInstanceOf(RequestOutcome.Responded.class);
      assertThat(rejected.isOk()).isFalse();

      two.peer(1).launch();
      two.awaitAgreement(START_LIMIT);
      collection.awaitActive();
      collection.awaitEqual();
      assertThat(collection.number(two.peer(1), 7)).contains(107L);
    }
  }

  /** Returns a peer that is neither the leader nor the coordinator's host. */
  private static Peer bystander() {
    var leader = cluster.leader();
    var host = cluster.coordinatorsHost();
    return cluster.running().stream()
        .filter(peer -> peer != leader && peer != host)
        .findFirst()
        .orElseThrow();
  }

  private static long id(Peer peer) {
    return peer.view().map(ClusterView::peerId).orElseThrow();
  }

  private record Timed(RequestOutcome answer, Duration took) {}

  private static Timed timed(Supplier<RequestOutcome> asked) {
    long begin = System.nanoTime();
    var response = asked.get();
    return new Timed(response, Duration.ofNanos(System.nanoTime() - begin));
  }

  private static void sleep(Duration length) {
    try {
      TimeUnit.NANOSECONDS.sleep(length.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
