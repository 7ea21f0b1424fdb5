package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Metadata;
import io.qdrant.client.grpc.Points;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Response;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads from real peers while one of them is slow or down. */
@Tag("long")
class SlowAndMissingPeersClusterTest extends ClusterTestBase {
  private static final Duration DELAY = Duration.ofMillis(50);
  private static final int READS = 2000;
  private static final int POINTS = 30;

  @Test
  void readsStayInTheirZoneExceptWhileItsReplicaIsDelayed() {
    var cluster = clusters.cuttable(3).start();
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1);
    var holders = collection.holders();
    var near = holders.getFirst();
    var asked = cluster.others(near, holders.getLast()).getFirst();
    for (var peer : List.of(near, asked)) {
      peer.terminate();
      peer.set("cluster.zone", "a");
      peer.start();
    }
    collection.awaitActive();
    long id = near.id();
    BooleanSupplier staysNear = () -> shareOf(id, collection, asked, 200) > 0.9;
    cluster.awaitTrue("reads in the own zone", staysNear);

    cluster.network().delay(near.number(), asked.number(), DELAY);
    assertThat(shareOf(id, collection, asked, READS)).as("reads and probes").isLessThan(0.04);
    assertThat(asked.read("/cluster/overview").path("peers"))
        .filteredOn(peer -> peer.path("slow").asBoolean())
        .extracting(peer -> peer.path("peer_id").asLong())
        .containsExactly(id);

    cluster.network().heal();
    cluster.awaitTrue("reads back in the own zone", staysNear);
  }

  /** Sends reads, prints how many were slow, and returns the share that reached {@code peer}. */
  private static double shareOf(long peer, ReplicatedCollection collection, Peer asked, int reads) {
    long before = readsSent(asked, peer);
    int slow = 0;
    for (int i = 0; i < reads; i++) {
      long start = System.nanoTime();
      collection.count(asked).require(200);
      slow += System.nanoTime() - start >= DELAY.toNanos() ? 1 : 0;
    }
    long sent = readsSent(asked, peer) - before;
    System.out.printf(
        "%d reads: %d reached the own zone, %d took %d ms or more%n",
        reads, sent, slow, DELAY.toMillis());
    return (double) sent / reads;
  }

  private static long readsSent(Peer from, long to) {
    return from.read("/telemetry?details_level=10").findParents("searches").stream()
        .filter(remote -> remote.path("peer_id").asLong() == to)
        .mapToLong(remote -> remote.at("/searches/count").asLong())
        .sum();
  }

  @Test
  void readsLeaveOutALostShardOnlyOnRequest() {
    var cluster = clusters.started(2);
    var collection = ReplicatedCollection.create(cluster, 2, 1, 1);
    var asked = cluster.peer(0);
    for (int id = 0; id < POINTS; id++) {
      collection.write(asked, id, id);
    }
    var base = collection.path();
    var points = base + "/points";
    int kept = collection.replicasOn(asked).getFirst().shard();
    var ids = ids(partial(asked, base + "/shards/" + kept + "/points/scroll", "{'limit': 99}"));
    int lost = IntStream.range(0, POINTS).filter(id -> !ids.contains(id)).findFirst().orElseThrow();
    assertThat(partial(asked, points + "/count", "{}").toString())
        .contains("\"partial\":false,\"missing_shards\":[]");

    cluster.peer(1).kill();

    var query =
        "{'query': %s, 'limit': 99, 'with_payload': true}".formatted(ExpectedPoint.vectorOf(1));
    for (var response :
        List.of(
            partial(asked, points + "/query", query),
            partial(asked, points + "/query/batch", "{'searches': [" + query + "]}"),
            partial(asked, points + "/query/groups", "{'group_by': 'n', 'limit': 99}"),
            partial(asked, points + "/scroll", "{'limit': 99}"),
            partial(
                asked, points, "{'ids': " + IntStream.range(0, POINTS).boxed().toList() + "}"))) {
      assertThat(ids(response)).isNotEmpty().isEqualTo(ids);
      assertThat(response.toString())
          .contains("\"partial\":true,\"missing_shards\":[" + (1 - kept) + "]");
    }
    assertPartialCountOverGrpc(asked, collection.name(), ids.size(), 1 - kept);
    assertThat(
            List.of(
                collection.count(asked),
                asked.get(points + "/" + lost + "?allow_partial=true"),
                partial(asked, points + "/query", "{'query': " + lost + "}"),
                partial(asked, points + "/delete", "{'filter': {}}")))
        .allSatisfy(response -> assertThat(response.toString()).contains("status=50"));
  }

  private static void assertPartialCountOverGrpc(
      Peer peer, String collection, int count, int missing) {
    try (var client = GrpcClients.official(peer.process().grpcPort())) {
      var trailers = new AtomicReference<>(new Metadata());
      var request =
          Points.CountPoints.newBuilder().setCollectionName(collection).setExact(true).build();
      var stub = client.grpcClient().points();
      var partial =
          stub.withInterceptors(
              GrpcClients.headers("x-sampo-allow-partial", "true"),
              GrpcClients.keepTrailers(trailers));

      assertThat(GrpcClients.done(partial.count(request)).getResult().getCount()).isEqualTo(count);
      assertThat(
              Objects.requireNonNull(trailers.get()).get(GrpcClients.key("x-sampo-missing-shards")))
          .isEqualTo(String.valueOf(missing));
      assertThatThrownBy(() -> GrpcClients.done(stub.count(request)))
          .hasMessageContaining("cannot answer");
    }
  }

  private static Response partial(Peer peer, String path, String body) {
    return peer.post(path + "?allow_partial=true", body);
  }

  private static Set<Integer> ids(Response response) {
    return response.result().findValues("id").stream()
        .map(JsonNode::asInt)
        .collect(Collectors.toSet());
  }
}
