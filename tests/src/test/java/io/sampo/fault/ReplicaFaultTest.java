package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Waits;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.SharedClusterTestBase;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the peer failures that replication should tolerate. */
@Tag("long")
class ReplicaFaultTest extends SharedClusterTestBase {
  private static final Duration ABSENCE = Duration.ofSeconds(5);

  /** Timeout for a JVM start plus the recovery of its replicas. */
  private static final Duration BACK_LIMIT = Duration.ofMinutes(2);

  /**
   * What a request would take at least if it waited for a failed peer. Only medians are compared
   * with it, because a busy machine can delay any single request.
   */
  private static final Duration STALL = Duration.ofMillis(700);

  private static final int POINTS = 20;

  @Test
  void aKilledReplicaIsDeadAndAllEndEqualWhateverAWriteThatNeedsAllIsAnswered() {
    var collection = ReplicatedCollection.create(cluster, 1, 2, 2);
    var alive = collection.holders().getFirst();
    var killed = collection.holders().getLast();
    long id = killed.id();

    killed.kill();
    collection.upsert(alive, 1, 1);
    cluster.awaitTrue(
        "Dead replica",
        () -> collection.shows(alive, layout -> layout.state(0, id).equals("Dead")));
    collection.write(alive, 2, 2);

    killed.launch();
    collection.awaitRecovery();
    assertThat(collection.number(killed, 2)).contains(2L);
  }

  @Test
  void withoutAMajorityWritesThatNeedOneReplicaAreAnsweredSoon() {
    cluster = startServingInMinority();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var alive = cluster.peer(0);
    collection.write(alive, 1, 1);

    cluster.peer(1).kill();
    cluster.peer(2).kill();

    collection.upsert(alive, 1, 2).requireArrival();
    var latencies = new ArrayList<Duration>();
    for (long number = 3; number < 10; number++) {
      long begin = System.nanoTime();
      collection.write(alive, 1, number);
      latencies.add(Waits.since(begin));
    }
    assertThat(Load.median(latencies)).isLessThan(STALL);
    assertThat(collection.number(alive, 1)).contains(9L);

    cluster.revive();
    collection.awaitRecovery();
    assertThat(collection.number(cluster.peer(1), 1)).contains(9L);
  }

  @Test
  void aRestartedPeerNeverServesStaleReads() {
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1);
    var fresh = collection.holders().getFirst();
    var restarted = collection.holders().getLast();
    collection.write(fresh, 1, 1);

    restarted.kill();
    // The first write detects the missing replica; the last arrives just before the peer starts
    // serving.
    for (long number = 2; number < 20; number++) {
      collection.write(fresh, 1, number);
    }
    restarted.launch();
    long number = 20;
    int responded = 0;
    long deadline = System.nanoTime() + BACK_LIMIT.toNanos();
    while (responded < 50 || !collection.seesAllActive(fresh)) {
      assertThat(System.nanoTime()).as("back in time").isLessThan(deadline);
      collection.write(fresh, 1, number);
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
    var asked = cluster.others(frozen).getFirst();
    var collection = new ReplicatedCollection(cluster, cluster.newName(), 3, 1);

    frozen.pause();
    asked.send(Peer.timed(collection.creation(1, "null"), Duration.ofSeconds(2)));
    for (int i = 0; i < 5; i++) {
      var before = collection.layout(asked);
      var count = asked.post(collection.path() + "/points/count?timeout=3", "{}");
      var after = collection.layout(asked);
      boolean incomplete =
          before.isPresent()
              && after.isPresent()
              && !before.get().isActive()
              && !after.get().isActive();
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

  private void stalls(ReplicatedCollection collection, Peer frozen) {
    var asked = cluster.running().stream().filter(peer -> peer != frozen).toList();
    collection.fill(asked.getFirst(), Load.POINTS, 1);

    try (var load = new Load(collection, asked)) {
      frozen.pause();
      int writes = load.writes() + Load.POINTS;
      int reads = load.reads() + 2 * Load.POINTS;
      cluster.awaitTrue(
          "a write and a read of every point while the peer is frozen",
          () -> load.writes() > writes && load.reads() > reads);
      frozen.resume();
      load.check(List.of());
      assertThat(load.median()).as("%s", load).isLessThan(STALL);
    }
    collection.awaitRecovery();
  }

  @Test
  void aKilledPeerFailsNothingAndItsReplicasAreBackAfterAnAbsence() {
    var collection = ReplicatedCollection.create(cluster, 3, 2, 1);
    var killed = bystander();
    var asked = cluster.running().stream().filter(peer -> peer != killed).toList();
    collection.fill(asked.getFirst(), Load.POINTS, 1);
    try (var load = new Load(collection, asked)) {
      killed.kill();
      Waits.pause(ABSENCE);
      killed.launch();
      cluster.awaitTrue("answer", () -> killed.get("/healthz").isOk());
      cluster.awaitTrue("active replicas", () -> collection.seesAllActive(asked.getFirst()));
      load.check(List.of());
    }
    collection.awaitEqual();
  }

  @Test
  void strongWritesFailWhileThePeerWithTheHighestIdIsDown() {
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var highest = collection.firstLeader();
    var asked = cluster.others(highest).getFirst();
    collection.upsert(asked, 1, 1, "strong").require(200);

    highest.kill();
    for (long number = 2; number < 6; number++) {
      assertThat(collection.upsert(asked, 2, number, "strong").isOk()).isFalse();
      collection.write(asked, 3, number);
    }
    // The first write may fail while it detects that its leader is down.
    collection.upsert(asked, 4, 1, "medium");
    collection.upsert(asked, 4, 2, "medium").require(200);

    highest.launch();
    cluster.awaitOk("strong write", () -> collection.upsert(asked, 5, 5, "strong"));
    collection.awaitRecovery();
  }

  /** The replica is dropped while its peer is unreachable. */
  @Test
  void writesOnlyADroppedReplicaHoldsAreHandedOffWhenItsPeerRestarts() {
    cluster = startServingInMinority();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var alone = cluster.followers().getLast();
    var others = cluster.others(alone);
    cluster.network().isolate(alone.number());
    for (long point = 1; point <= POINTS; point++) {
      collection.awaitWrite(alone, point);
    }
    var replica = alone.storage().resolve("collections/" + collection.name() + "/0");
    assertThat(replica).isDirectory();
    collection.dropReplica(others.getFirst(), alone).require(200);
    alone.kill();
    cluster.network().heal();
    assertThat(others).allMatch(peer -> collection.has(peer, 0));

    alone.start();

    cluster.awaitTrue(
        "all points at the others",
        () -> others.stream().allMatch(peer -> collection.has(peer, POINTS)));
    cluster.awaitTrue("removed replica", () -> !Files.exists(replica));
    assertThat(collection.holders()).containsExactlyInAnyOrderElementsOf(others);
  }

  @Test
  void ofTwoPeersOneGoesOnWithItsPointsAndRejectsChangesOfMetadata() {
    var two = clusters.started(2);
    var collection = ReplicatedCollection.create(two, 2, 2, 1);
    var alive = two.peer(0);
    collection.write(alive, 1, 1);

    two.peer(1).kill();
    collection.upsert(alive, 1, 2);
    collection.upsert(alive, 2, 2);
    for (long point = 1; point < 20; point++) {
      collection.write(alive, point, point + 100);
      assertThat(collection.number(alive, point)).contains(point + 100);
    }
    var rejected = alive.create("refused", Duration.ofSeconds(2));
    assertThat(rejected.requireArrival().isOk()).isFalse();

    two.peer(1).launch();
    two.awaitAgreement();
    collection.awaitRecovery();
    assertThat(collection.number(two.peer(1), 7)).contains(107L);
  }

  private LocalCluster startServingInMinority() {
    return clusters.cuttable(3).set("cluster.serve_in_minority", "true").start();
  }

  /** Returns a peer that is neither the leader nor the coordinator's host. */
  private Peer bystander() {
    var leader = cluster.leader();
    var host = cluster.coordinatorsHost();
    return cluster.others(leader, host).getFirst();
  }
}
