package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import io.sampo.peers.Clusters;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads from real peers while one of them is slow or down. */
@Tag("long")
@Timeout(600)
class SlowAndMissingPeersClusterTest {
  private static final Duration DELAY = Duration.ofMillis(50);
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int READS = 2000;
  private static final int POINTS = 30;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void readsStayInTheirZoneExceptWhileItsReplicaIsDelayed() {
    var cluster = clusters.cuttable(3);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1);
    var holders = collection.holders();
    var near = holders.getFirst();
    var asked =
        cluster.peers().stream().filter(peer -> !holders.contains(peer)).findAny().orElseThrow();
    for (var peer : List.of(near, asked)) {
      peer.terminate();
      peer.set("cluster.zone", "a");
      peer.start(LIMIT.multipliedBy(4));
    }
    collection.awaitActive();
    long id = collection.states(near).orElseThrow().peer();
    BooleanSupplier staysNear = () -> shareOf(id, collection, asked, 200) > 0.9;
    cluster.awaitTrue("reads in the own zone", LIMIT.multipliedBy(4), staysNear);

    cluster.network().delay(near.number(), asked.number(), DELAY);
    assertThat(shareOf(id, collection, asked, READS)).as("reads and probes").isLessThan(0.04);
    assertThat(result(asked.get("/cluster/overview")).path("peers"))
        .filteredOn(peer -> peer.path("slow").asBoolean())
        .extracting(peer -> peer.path("peer_id").asLong())
        .containsExactly(id);

    cluster.network().heal();
    cluster.awaitTrue("reads back in the own zone", LIMIT, staysNear);
  }

  /** Sends reads, prints how many were slow, and returns the share that reached {@code peer}. */
  private static double shareOf(long peer, ReplicatedCollection collection, Peer asked, int reads) {
    long before = readsSent(asked, peer);
    int slow = 0;
    for (int i = 0; i < reads; i++) {
      long start = System.nanoTime();
      assertThat(collection.count(asked).isOk()).isTrue();
      slow += System.nanoTime() - start >= DELAY.toNanos() ? 1 : 0;
    }
    long sent = readsSent(asked, peer) - before;
    System.out.printf(
        "%d reads: %d reached the own zone, %d took %d ms or more%n",
        reads, sent, slow, DELAY.toMillis());
    return (double) sent / reads;
  }

  private static long readsSent(Peer from, long to) {
    return result(from.get("/telemetry?details_level=10")).findParents("searches").stream()
        .filter(remote -> remote.path("peer_id").asLong() == to)
        .mapToLong(remote -> remote.at("/searches/count").asLong())
        .sum();
  }

  @Test
  void readsLeaveOutALostShardOnlyOnRequest() {
    var cluster = clusters.direct(2);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 2, 1, 1);
    var asked = cluster.peer(0);
    for (int id = 0; id < POINTS; id++) {
      assertThat(collection.upsert(asked, id, id, "weak").isOk()).isTrue();
    }
    var base = "/collections/" + collection.name();
    var points = base + "/points";
    int kept = collection.states(asked).orElseThrow().local().keySet().iterator().next();
    var ids = ids(partial(asked, base + "/shards/" + kept + "/points/scroll", "{'limit': 99}"));
    int lost = IntStream.range(0, POINTS).filter(id -> !ids.contains(id)).findFirst().orElseThrow();
    assertThat(partial(asked, points + "/count", "{}").toString())
        .contains("\"partial\":false,\"missing_shards\":[]");

    cluster.peer(1).kill();

    var query = "{'query': %s, 'limit': 99, 'with_payload': true}".formatted(PointReads.vector(1));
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
    var channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", peer.process().grpcPort())
            .usePlaintext()
            .build();
    try {
      var headers = new Metadata();
      headers.put(key("x-sampo-allow-partial"), "true");
      var trailers = new AtomicReference<>(new Metadata());
      var request =
          Points.CountPoints.newBuilder().setCollectionName(collection).setExact(true).build();
      var stub = PointsGrpc.newBlockingStub(channel);
      var response =
          stub.withInterceptors(
                  MetadataUtils.newAttachHeadersInterceptor(headers),
                  MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers))
              .count(request);
      assertThat(response.getResult().getCount()).isEqualTo(count);
      assertThat(Objects.requireNonNull(trailers.get()).get(key("x-sampo-missing-shards")))
          .isEqualTo(String.valueOf(missing));
      assertThatThrownBy(() -> stub.count(request)).hasMessageContaining("cannot answer");
    } finally {
      channel.shutdownNow();
    }
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private static RequestOutcome partial(Peer peer, String path, String body) {
    return peer.send(
        "POST", path + "?allow_partial=true", Optional.of(body.replace('\'', '"')), LIMIT);
  }

  private static Set<Integer> ids(RequestOutcome response) {
    return result(response).findValues("id").stream()
        .map(JsonNode::asInt)
        .collect(Collectors.toSet());
  }

  private static JsonNode result(RequestOutcome response) {
    assertThat(response.isOk()).as("%s", response).isTrue();
    return ((RequestOutcome.Responded) response).result();
  }
}
