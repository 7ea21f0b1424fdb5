package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests killing a peer in the middle of a shard move, under reads and writes. */
@Tag("long")
class MovedShardFaultTest extends ClusterTestBase {

  /** Enough points for the move to outlast killing a peer. */
  private static final int POINTS = 40_000;

  private final LocalCluster cluster = clusters.direct(3);

  @BeforeEach
  void start() {
    cluster.start();
  }

  @Test
  void theTargetIsKilled() {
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
  void theSourceIsKilledWhereAnotherReplicaIs() {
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
  void thePeerOfTheCoordinatorIsKilled() {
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
      var free = cluster.peers().stream().filter(peer -> !holders.contains(peer)).toList();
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
