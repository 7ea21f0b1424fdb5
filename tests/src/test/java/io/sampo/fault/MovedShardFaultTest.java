package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests killing a peer in the middle of a shard move, under reads and writes. */
@Tag("long")
@Timeout(240)
class MovedShardFaultTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Enough points for the move to outlast killing a peer. */
  private static final int POINTS = 40_000;

  private static final int BATCH = 2_000;

  @RegisterExtension final Clusters clusters = new Clusters();
  private final LocalCluster cluster = clusters.direct(3);

  @BeforeEach
  void start() {
    cluster.start();
  }

  @Test
  void theTargetIsKilled() {
    var move = Move.ofOneOf(cluster, 1);
    try (var load = ReplicaLoad.start(move.collection(), move.others(move.to()))) {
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
    try (var load = ReplicaLoad.start(move.collection(), move.others(move.from()))) {
      move.begin();
      move.from().kill();
      move.awaitEnd();
      move.hasLostNothing(load);
    }
    move.from().start(LIMIT);
    move.collection().awaitActive();
    move.collection().awaitEqual();
  }

  @Test
  void thePeerOfTheCoordinatorIsKilled() {
    var move = Move.awayFrom(cluster, cluster.coordinatorsHost());
    var host = move.others(move.from(), move.to()).getFirst();
    try (var load = ReplicaLoad.start(move.collection(), List.of(move.from(), move.to()))) {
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
      var collection = filled(cluster, copies);
      var holders = collection.holders();
      var free = cluster.peers().stream().filter(peer -> !holders.contains(peer)).toList();
      return new Move(collection, holders.getFirst(), free.getFirst());
    }

    /** Prepares a move between the two peers other than {@code idle}. */
    static Move awayFrom(LocalCluster cluster, Peer idle) {
      var collection = filled(cluster, 1);
      var others = cluster.peers().stream().filter(peer -> peer != idle).toList();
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

    private static ReplicatedCollection filled(LocalCluster cluster, int copies) {
      var collection = ReplicatedCollection.create(cluster, 1, copies, 1);
      for (long first = BATCH; first < POINTS + BATCH; first += BATCH) {
        var points =
            LongStream.range(first, first + BATCH)
                .mapToObj(id -> "{\"id\": %d, \"vector\": %s}".formatted(id, PointReads.vector(id)))
                .collect(Collectors.joining(", "));
        var response =
            cluster
                .peer(0)
                .send(
                    "PUT",
                    "/collections/" + collection.name() + "/points?wait=true",
                    Optional.of("{\"points\": [" + points + "]}"),
                    LIMIT);
        assertThat(response).matches(RequestOutcome::isOk);
      }
      return collection;
    }

    List<Peer> others(Peer... without) {
      return collection.cluster().peers().stream()
          .filter(peer -> !List.of(without).contains(peer))
          .toList();
    }

    /** Requests the move and waits until the transfer is under way. */
    void begin() {
      assertThat(ShardCommands.transfer(collection, from, "move_shard", from, to))
          .matches(RequestOutcome::isOk);
      for (var peer : collection.cluster().peers()) {
        assertThat(transfers(peer))
            .as("a move in its middle, seen at %s", peer)
            .singleElement()
            .asString()
            .containsPattern("\"comment\":\"transferring \\(\\d");
      }
    }

    private List<String> transfers(Peer asked) {
      return collection.states(asked).map(ReplicaStates::transfers).orElse(List.of("unknown"));
    }

    void awaitEnd() {
      collection
          .cluster()
          .awaitTrue(
              "end of the move",
              LIMIT,
              () ->
                  collection.cluster().running().stream()
                      .allMatch(peer -> transfers(peer).isEmpty()));
    }

    /** Asserts that no write from before or after the end of the move was lost. */
    void hasLostNothing(ReplicaLoad load) {
      collection
          .cluster()
          .awaitTrue("writes to all points", LIMIT, () -> load.writes() > 2 * ReplicaLoad.POINTS);
      var result = load.end();
      assertThat(result.writeFailures()).isEmpty();
      assertThat(result.failedReads()).as(result.toString()).isZero();
      for (var peer : collection.cluster().running()) {
        result.assertLatest(collection, peer);
        assertThat(collection.count(peer).toString())
            .contains("\"count\":" + (POINTS + ReplicaLoad.POINTS));
      }
    }
  }
}
