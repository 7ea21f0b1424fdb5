package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.QueryFactory;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.sampo.harness.Json;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.Peer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that peers report request usage and their own utilization, wherever the shards are placed.
 */
@Tag("extended")
class UsageClusterTest extends ClusterTestBase {
  private static final String POINTS = "/collections/c/points";
  private static final int COUNT = 600;
  private static final int VECTOR_BYTES = COUNT * 2 * Float.BYTES;

  private static JsonNode ask(Peer peer, String method, String path, String body) {
    return peer.send(method, path, body).json();
  }

  @Test
  void answersTellTheUsageOfAllPeers() throws Exception {
    var cluster = clusters.shared();
    var reporting = cluster.peer(0);
    // With a second replica, a slow read would also go there, and be counted twice.
    var created = reporting.create("c", "'shard_number': 3, 'replication_factor': 1");
    assertThat(created.json().has("usage")).isFalse();
    var points = Json.points(0, COUNT, "{\"id\":%d,\"vector\":[1,2]}"::formatted);
    var query = "{\"query\":[1,0]}";

    var written = ask(reporting, "PUT", POINTS + "?wait=true", points);
    var searched = ask(reporting, "POST", POINTS + "/query", query);
    var streamed =
        ask(reporting, "POST", POINTS + "/scroll", "{\"limit\":1000,\"with_vector\":true}");

    assertThat(written.at("/usage/hardware/vector_io_write").asInt()).isEqualTo(VECTOR_BYTES);
    assertThat(searched.at("/usage/hardware/cpu").asInt()).isEqualTo(VECTOR_BYTES);
    assertThat(searched.at("/usage/hardware")).hasSize(10);
    assertThat(written.at("/usage/hardware/updated_bytes").asInt())
        .isEqualTo(VECTOR_BYTES + written.at("/usage/hardware/payload_io_write").asInt());
    assertThat(streamed.at("/usage/hardware/vector_io_read").asInt())
        .isGreaterThanOrEqualTo(VECTOR_BYTES);
    assertThat(comparedOverGrpc(reporting)).isEqualTo(VECTOR_BYTES);
    assertThat(ask(cluster.peer(1), "POST", POINTS + "/query", query).has("usage")).isFalse();
    assertThat(ask(reporting, "PUT", POINTS, points).has("usage")).as("without waiting").isFalse();
    var peers =
        cluster.await(
            "quotas of all peers",
            () -> reporting.read("/quotas").path("peers"),
            all -> all.size() == 3);
    assertThat(peers)
        .allMatch(peer -> peer.has("disk_usage_percent") && !peer.path("exceeded").asBoolean(true));
  }

  private static long comparedOverGrpc(Peer peer) throws Exception {
    try (var client =
        QdrantGrpcClient.newBuilder("127.0.0.1", peer.process().grpcPort(), false).build()) {
      var query =
          QueryPoints.newBuilder().setCollectionName("c").setQuery(QueryFactory.nearest(1f, 0f));
      return client.points().query(query.build()).get().getUsage().getHardware().getCpu();
    }
  }
}
