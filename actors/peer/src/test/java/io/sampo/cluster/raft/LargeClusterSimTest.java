package io.sampo.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.LargeClusterSimulation.Peer;
import io.sampo.cluster.raft.LargeClusterSimulation.Start;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scenarios for clusters with learners. {@code -Dseed=N} selects another schedule. */
class LargeClusterSimTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final Duration DETECTION_LIMIT = Duration.ofSeconds(3);
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int MAX_MESSAGES_PER_SECOND = 30;
  private static final int MAX_BYTES_PER_SECOND = 1_000_000;

  @Test
  void twelvePeersSurviveTheLossOfAZone() {
    loseAZone(12, 50, _ -> {});
  }

  @Test
  @Tag("long")
  @Timeout(1800)
  void twoHundredPeersSurviveTheLossOfAZone() {
    loseAZone(
        Integer.getInteger("peers", 200), Integer.getInteger("shards", 5_000), System.out::println);
  }

  @Test
  @Tag("long")
  @Timeout(1800)
  void aVoterOfAThousandPeersSendsAtMostAMegabyteASecondWhileAZoneIsLost() {
    try (var cluster =
        new LargeClusterSimulation(SEED, Integer.getInteger("peers", 1_000), 0, Start.FORMED)) {
      awaitVoters(cluster, 1, 2, 2);
      cluster.idle(2); // until the leader counts all followers as stable
      cluster.takePeakBytes();
      cluster.idle(1);
      assertPeakBytes("idle", cluster);

      var zone = cluster.leader().orElseThrow().zone();
      cluster.running().stream()
          .filter(peer -> peer.zone().equals(zone))
          .forEach(peer -> peer.member.crash());
      cluster.await(
          "failover",
          DETECTION_LIMIT,
          () -> cluster.agreesOnLiveness() && cluster.leader().isPresent());
      cluster.idle(2);
      assertPeakBytes("failover", cluster);

      cluster.idle(1);
      assertPeakBytes("idle without the zone", cluster);
    }
  }

  private static void assertPeakBytes(String phase, LargeClusterSimulation cluster) {
    long bytes = cluster.takePeakBytes();
    System.out.printf("%s: at most %d bytes a second%n", phase, bytes);
    assertThat(bytes).as(phase).isLessThanOrEqualTo(MAX_BYTES_PER_SECOND);
  }

  private static void loseAZone(int size, int shards, Consumer<String> report) {
    try (var cluster = new LargeClusterSimulation(SEED, size, shards, Start.JOINING)) {
      awaitVoters(cluster, 1, 2, 2);
      report.accept("idle: " + idleTraffic(cluster));

      var zone = cluster.leader().orElseThrow().zone();
      var lost = cluster.running().stream().filter(peer -> peer.zone().equals(zone)).toList();
      lost.forEach(peer -> peer.member.crash());
      report.accept(
          "loss detected and leader elected: "
              + cluster.await(
                  "failover",
                  DETECTION_LIMIT,
                  () -> cluster.agreesOnLiveness() && cluster.leader().isPresent()));
      var reportedTenths = new HashSet<Integer>();
      report.accept(
          "replicas rebuilt: "
              + cluster.await(
                  "full replication",
                  Duration.ofMinutes(10),
                  () -> {
                    cluster.balance();
                    int rebuilt = cluster.catalog().countRebuiltOutside(zone);
                    if (reportedTenths.add(10 * rebuilt / shards)) {
                      report.accept("%d of %d shards rebuilt".formatted(rebuilt, shards));
                    }
                    return rebuilt == shards;
                  }));
      awaitVoters(cluster, 2, 3);
      report.accept("idle without the zone: " + idleTraffic(cluster));

      lost.forEach(peer -> peer.start(true));
      awaitVoters(cluster, 1, 2, 2);
    }
  }

  @Test
  void anUpgradedClusterShrinksToFiveVoters() {
    try (var cluster = new LargeClusterSimulation(SEED, 9, 0, Start.ALL_VOTE)) {
      awaitVoters(cluster, 3, 3, 3);
      var peers = cluster.running();
      peers.forEach(peer -> peer.member.crash());
      peers.forEach(peer -> peer.start(true));

      awaitVoters(cluster, 1, 2, 2);
      idleTraffic(cluster);
    }
  }

  @Test
  void learnersStillHearEachOtherWithoutAnyVoter() {
    try (var cluster = new LargeClusterSimulation(SEED, 9, 0, Start.JOINING)) {
      awaitVoters(cluster, 1, 2, 2);

      cluster.voters().forEach(peer -> peer.member.crash());
      cluster.idle(5);

      assertThat(cluster.agreesOnLiveness()).isTrue();
      assertThat(cluster.running()).hasSize(4).allMatch(peer -> peer.view().leader().isEmpty());
    }
  }

  @Test
  void aVoterKeepsItsVoteForThirtySeconds() {
    try (var cluster = new LargeClusterSimulation(SEED, 5, 0, Start.JOINING)) {
      awaitVoters(cluster, 1, 2, 2);

      cluster.voters().getLast().member.crash();

      assertThat(cluster.await("demotion", LIMIT, () -> cluster.voters().size() == 4))
          .isBetween(Duration.ofSeconds(30), Duration.ofSeconds(32));
    }
  }

  private static LargeClusterSimulation.Traffic idleTraffic(LargeClusterSimulation cluster) {
    cluster.idle(3); // until the leader counts all followers as stable
    var traffic = cluster.idle(6);
    assertThat(traffic.mean()).as("%s", traffic).isLessThanOrEqualTo(MAX_MESSAGES_PER_SECOND);
    return traffic;
  }

  /** Waits until all peers agree, and the zones have these numbers of voters, all running. */
  private static void awaitVoters(LargeClusterSimulation cluster, long... perZone) {
    cluster.await(
        "voters per zone " + Arrays.toString(perZone),
        LIMIT,
        () -> {
          var counts =
              cluster.voters().stream()
                  .collect(Collectors.groupingBy(Peer::zone, Collectors.counting()));
          return Arrays.equals(
                  counts.values().stream().mapToLong(Long::longValue).sorted().toArray(), perZone)
              && cluster.running().containsAll(cluster.voters())
              && cluster.agreesOnLog()
              && cluster.agreesOnLiveness();
        });
  }
}
