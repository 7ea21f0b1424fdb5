package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests moving and replicating shards under reads and writes, also while a peer is killed. */
@Tag("extended")
class MovedShardClusterTest extends ClusterTestBase {
  /** Enough points for the move to outlast killing a peer. */
  private static final int POINTS = 40_000;

  @Test
  void movingTheOnlyReplicaFailsNoRequest() {
    assertMovesFailNoRequest(clusters.shared(), 2);
  }

  @Test
  @Tag("long")
  void movingBackAndForthFailsNoRequest() {
    assertMovesFailNoRequest(clusters.shared(), 6);
  }

  private static void assertMovesFailNoRequest(LocalCluster cluster, int rounds) {
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    try (var load = new Load(collection, cluster.peers())) {
      for (int round = 0; round < rounds || load.reads() <= 100; round++) {
        var from = collection.holders().getFirst();
        var to = cluster.peer((from.number() + 1 + round % 2) % 3);
        var asked = cluster.peer(round % 3);
        collection.transfer(asked, "move_shard", from, to).require(200);
        cluster.awaitTrue("move to " + to, () -> collection.holders().equals(List.of(to)));
        collection.awaitActive();
      }
      load.check(cluster.peers());
    }
  }

  @Test
  @Tag("long")
  void aReplicaIsCopiedAndAnotherDropped() {
    var cluster = clusters.started(3);
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var first = collection.holders().getFirst();
    var second = cluster.peer((first.number() + 1) % 3);
    try (var load = new Load(collection, cluster.peers())) {
      assertThat(collection.dropReplica(second, first).toString())
          .contains("Shard 0 must have at least one active replica after removing");
      collection.transfer(second, "replicate_shard", first, second).require(200);
      collection.with(1, 2).awaitActive();
      collection.dropReplica(second, first).require(200);
      collection.awaitActive();
      assertThat(collection.holders()).containsExactly(second);
      load.check(cluster.peers());
    }
  }

  @Test
  @Tag("long")
  void theTargetIsKilled() {
    var cluster = clusters.started(3);
    var move = Move.ofOneOf(cluster, 1);
    try (var load = new Load(move.collection(), cluster.others(move.to()))) {
      move.begin();
      move.to().kill();
      move.awaitEnd();
      move.hasLostNothing(load);
    }
    assertThat(move.collection().holders()).containsExactly(move.from());
  }

  @Test
  @Tag("long")
  void theSourceIsKilledWhereAnotherReplicaIs() {
    var cluster = clusters.started(3);
    var move = Move.ofOneOf(cluster, 2);
    try (var load = new Load(move.collection(), cluster.others(move.from()))) {
      move.begin();
      move.from().kill();
      move.awaitEnd();
      move.hasLostNothing(load);
    }
    move.from().start();
    move.collection().awaitRecovery();
  }

  @Test
  @Tag("long")
  void thePeerOfTheCoordinatorIsKilled() {
    var cluster = clusters.started(3);
    var move = Move.awayFrom(cluster, cluster.coordinatorsHost());
    var host = cluster.others(move.from(), move.to()).getFirst();
    try (var load = new Load(move.collection(), List.of(move.from(), move.to()))) {
      move.begin();
      host.kill();
      move.awaitEnd();
      move.hasLostNothing(load);
    }
    // On a machine that is too slow for three attempts, the move is aborted as a whole.
    assertThat(move.collection().holders()).hasSize(1).isSubsetOf(List.of(move.from(), move.to()));
  }

  /** A move of the only shard of a collection with many points. */
  private record Move(ReplicatedCollection collection, Peer from, Peer to) {
    /** Prepares a move from a peer that has a replica to the peer that has none. */
    static Move ofOneOf(LocalCluster cluster, int copies) {
      var collection = ReplicatedCollection.create(cluster, 1, copies, 1).withManyPoints(POINTS);
      var holders = collection.holders();
      var free = cluster.others(holders.toArray(Peer[]::new));
      return new Move(collection, holders.getFirst(), free.getFirst());
    }

    /** Prepares a move between the two peers other than {@code idle}. */
    static Move awayFrom(LocalCluster cluster, Peer idle) {
      var collection = ReplicatedCollection.create(cluster, 1, 1, 1).withManyPoints(POINTS);
      var others = cluster.others(idle);
      var holder = collection.holders().getFirst();
      if (holder == idle) {
        var first = new Move(collection, idle, others.getFirst());
        first.begin();
        first.awaitEnd();
        holder = others.getFirst();
      }
      return new Move(
          collection, holder, holder == others.getFirst() ? others.getLast() : others.getFirst());
    }

    /** Requests the move and waits until the transfer is under way. */
    void begin() {
      collection.transfer(from, "move_shard", from, to).require(200);
      for (var peer : collection.cluster().peers()) {
        assertThat(transfers(peer))
            .as("a move in its middle, seen at %s", peer)
            .singleElement()
            .asString()
            .containsPattern("\"comment\":\"transferring \\(\\d");
      }
    }

    private List<JsonNode> transfers(Peer asked) {
      return collection.layout(asked).orElseThrow().transfers();
    }

    void awaitEnd() {
      collection.awaitLayout("end of the move", layout -> layout.transfers().isEmpty());
    }

    /** Asserts that no write from before or after the end of the move was lost. */
    void hasLostNothing(Load load) {
      collection.cluster().awaitTrue("writes to all points", () -> load.writes() > 2 * Load.POINTS);
      var running = collection.cluster().running();
      load.check(running);
      assertThat(running).map(collection::size).containsOnly(POINTS + Load.POINTS);
    }
  }
}
