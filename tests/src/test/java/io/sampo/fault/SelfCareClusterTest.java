package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a cluster restores its replication factor automatically as peers are drained or lost.
 */
@Timeout(180)
class SelfCareClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void oneIsEmptiedAndAnotherLostAndEveryShardHasBothReplicas() {
    var cluster = clusters.direct(4);
    cluster.peers().forEach(peer -> peer.set("cluster.recovery.grace_s", "2"));
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 2, 2, 1);
    var staying = List.of(cluster.peer(0), cluster.peer(1));
    try (var load = ReplicaLoad.start(collection, staying)) {
      var emptied = cluster.peer(3);
      assertThat(drain(cluster.peer(0), emptied).toString()).contains("\"result\":true");
      cluster.discard(emptied);
      assertThat(cluster.peer(0).view().orElseThrow().peers()).hasSize(3);
      collection.awaitActive();

      var lost = cluster.peer(2);
      lost.kill();
      // The lost peer's replicas count as Active until they miss a write.
      cluster.awaitTrue(
          "both shards on each remaining peer",
          LIMIT,
          () -> staying.stream().allMatch(peer -> replicas(collection, peer) == 2));
      collection.awaitActive();
      var result = load.end();
      assertThat(result.writeFailures()).isEmpty();
      assertThat(result.failedReads()).as(result.toString()).isZero();
      staying.forEach(peer -> result.assertLatest(collection, peer));
    }
  }

  @Test
  @Tag("long")
  void scalingFromThreePeersToFiveAndBackFailsNoRequest() {
    var cluster = clusters.direct(3);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 10, 2, 1);
    var first = cluster.peers();
    assertThat(balance(first.getFirst(), "on")).matches(RequestOutcome::isOk);
    try (var load = ReplicaLoad.start(collection, first)) {
      var added = List.of(cluster.add(), cluster.add());
      added.forEach(Peer::launch);
      cluster.awaitTrue(
          "four replicas on each of five peers",
          LIMIT,
          () -> cluster.running().stream().allMatch(peer -> replicas(collection, peer) == 4));
      collection.awaitActive();

      for (var peer : added) {
        assertThat(drain(first.getFirst(), peer).toString()).contains("\"result\":true");
        cluster.discard(peer);
      }
      collection.awaitActive();
      var result = load.end();
      assertThat(result.writeFailures()).isEmpty();
      assertThat(result.failedReads()).as(result.toString()).isZero();
      first.forEach(peer -> result.assertLatest(collection, peer));
    }
    collection.awaitEqual();
  }

  @Test
  @Tag("long")
  void aChangedFactorIsCarriedOut() {
    var cluster = clusters.direct(3);
    cluster.start();
    var one = ReplicatedCollection.create(cluster, 2, 1, 1);
    for (int factor : List.of(3, 2)) {
      var changed =
          cluster
              .peer(1)
              .send(
                  "PATCH",
                  "/collections/" + one.name(),
                  Optional.of("{\"params\": {\"replication_factor\": %d}}".formatted(factor)),
                  LIMIT);
      assertThat(changed).matches(RequestOutcome::isOk);
      new ReplicatedCollection(cluster, one.name(), 2, factor).awaitActive();
    }
  }

  private static int replicas(ReplicatedCollection collection, Peer peer) {
    return collection.states(peer).map(states -> states.local().size()).orElse(0);
  }

  private static RequestOutcome balance(Peer asked, String auto) {
    return asked.send(
        "PUT", "/cluster/plan", Optional.of("{\"auto\": \"%s\"}".formatted(auto)), LIMIT);
  }

  private static RequestOutcome drain(Peer asked, Peer leaving) {
    return asked.send(
        "DELETE",
        "/cluster/peer/%d?drain=true&timeout=%d"
            .formatted(ShardCommands.id(leaving), LIMIT.toSeconds()),
        Optional.empty(),
        LIMIT);
  }
}
