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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests adding a shard under reads and writes, with a peer killed in each resharding stage. */
@Tag("long")
@Timeout(600)
class ReshardingFaultTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int POINTS = 6_000;
  private static final int BATCH = 2_000;

  /** Resharding stage names, as logged when each stage begins. */
  private static final List<String> STAGES =
      List.of("MigratingPoints", "HandingOver", "ReadHashRingCommitted", "WriteHashRingCommitted");

  @RegisterExtension final Clusters clusters = new Clusters();
  private final LocalCluster cluster = clusters.direct(3);

  /** The role of the peer that is killed. */
  enum Victim {
    SOURCE,
    TARGET,
    COORDINATOR
  }

  @BeforeEach
  void start() {
    cluster.start();
  }

  @ParameterizedTest
  @EnumSource
  void noPointIsLostOrDuplicatedWhicheverPeerIsKilled(Victim victim) {
    for (var stage : STAGES) {
      var collection = filled();
      assertThat(reshard(collection)).matches(RequestOutcome::isOk);
      var killed = victim(collection, victim);
      var others = cluster.peers().stream().filter(peer -> peer != killed).toList();
      try (var load = ReplicaLoad.start(collection, others)) {
        var begins = "resharding of %s: %s".formatted(collection.name(), stage);
        while (cluster.peers().stream().noneMatch(peer -> peer.logs(begins))) {
          Thread.onSpinWait();
        }
        killed.kill();
        killed.start(LIMIT);
        cluster.awaitTrue("end of the resharding", LIMIT, () -> isOver(collection));
        var result = load.end();
        assertThat(result.writeFailures()).as("%s killed while %s", victim, stage).isEmpty();
        assertThat(result.failedReads()).as(result.toString()).isZero();
        var divided = new ReplicatedCollection(cluster, collection.name(), 3, 2);
        divided.awaitActive();
        divided.awaitEqual();
        for (var peer : cluster.peers()) {
          result.assertLatest(divided, peer);
          assertThat(divided.count(peer).toString())
              .as("%s killed while %s", victim, stage)
              .contains("\"count\":" + (POINTS + Math.min(result.writes(), ReplicaLoad.POINTS)));
        }
      }
      collection.drop();
    }
  }

  private Peer victim(ReplicatedCollection collection, Victim victim) {
    return switch (victim) {
      case COORDINATOR -> cluster.coordinatorsHost();
      case SOURCE -> holder(collection, 0);
      case TARGET -> holder(collection, 2);
    };
  }

  private Peer holder(ReplicatedCollection collection, int shard) {
    return cluster.await(
        "a holder of shard " + shard,
        LIMIT,
        () ->
            cluster.peers().stream()
                .filter(
                    peer -> info(collection, peer).filter(text -> holds(text, shard)).isPresent())
                .min((one, other) -> Long.compare(ShardCommands.id(one), ShardCommands.id(other))));
  }

  private static boolean holds(String info, int shard) {
    var local = info.substring(info.indexOf("local_shards"), info.indexOf("remote_shards"));
    return local.contains("\"shard_id\":" + shard + ",");
  }

  private static Optional<String> info(ReplicatedCollection collection, Peer peer) {
    return peer.get("/collections/" + collection.name() + "/cluster")
                instanceof RequestOutcome.Responded(int status, var text)
            && status == 200
        ? Optional.of(text)
        : Optional.empty();
  }

  private boolean isOver(ReplicatedCollection collection) {
    return cluster.peers().stream()
        .allMatch(peer ->
            info(collection, peer)
                .filter(text -> !text.contains("resharding_operations"))
                .isPresent());
  }

  private RequestOutcome reshard(ReplicatedCollection collection) {
    return cluster
        .peer(0)
        .send(
            "POST",
            "/collections/" + collection.name() + "/cluster",
            Optional.of("{\"start_resharding\": {\"direction\": \"up\"}}"),
            LIMIT);
  }

  private ReplicatedCollection filled() {
    var collection = ReplicatedCollection.create(cluster, 2, 2, 1);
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
}
