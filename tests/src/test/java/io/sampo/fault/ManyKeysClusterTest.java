package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Patience;
import io.sampo.harness.Waits;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A peer with thousands of closed replicas returns after a change of their collection. */
@Tag("long")
@Timeout(3600)
class ManyKeysClusterTest extends ClusterTestBase {
  private static final int KEYS = 10_000;

  /** Every so many keys has a point, and gets requests. */
  private static final int USED_EVERY = 50;

  private static final int CLIENTS = 8;
  private static final Duration LIMIT = Duration.ofMinutes(20);
  private static final Patience PATIENCE = Patience.alert(LIMIT);
  private static final String COLLECTION = "/collections/tenants";
  private static final String PATIENT = "timeout=" + Waits.LIMIT.toSeconds();

  @Test
  void returningPeerCatchesUpWithoutFailingARequest() {
    var cluster = clusters.direct(3).set("storage.residency.idle_sec", "2").start();
    var first = cluster.peer(0);
    var absent = cluster.peer(2);
    fill(first);
    PATIENCE.require(
        "not in time",
        "closed replicas",
        () -> absent.get("/metrics").toString().contains("sampo_replicas_open 0"));
    absent.terminate();

    first.call("DELETE", COLLECTION + "/vectors/image?wait=false&" + PATIENT, "");
    first.call(
        "PUT",
        COLLECTION + "/index?wait=false&" + PATIENT,
        "{'field_name': 'rank', 'field_schema': 'integer'}");
    absent.launch();
    absent.process().awaitReady(LIMIT);

    assertThat(status(absent)).as("while its replicas are outdated").isEqualTo("yellow");
    var round = new AtomicInteger();
    PATIENCE.require(
        "not in time",
        "a green collection",
        () -> {
          for (int i = 0; i < 20; i++) {
            use(cluster.peer(i % 3), round.getAndIncrement() * USED_EVERY % KEYS);
          }
          return round.get() % 200 == 0 && status(first).equals("green");
        });
    assertThat(status(absent)).isEqualTo("green");
  }

  private static void fill(Peer peer) {
    var vector = "{'size': 1, 'distance': 'Dot'}";
    peer.call(
        "PUT",
        COLLECTION,
        "{'vectors': {'text': %s, 'image': %s}, 'sharding_method': 'custom', 'shard_number': 1, 'replication_factor': 2}"
            .formatted(vector, vector));
    try (var clients = Executors.newFixedThreadPool(CLIENTS)) {
      IntStream.range(0, KEYS)
          .mapToObj(key -> CompletableFuture.runAsync(() -> create(peer, key), clients))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private static void create(Peer peer, int key) {
    peer.call(
        "PUT",
        COLLECTION + "/shards?" + PATIENT,
        "{'shard_key': %d, 'replication_factor': 2, 'initial_state': 'Active'}".formatted(key));
    if (key % USED_EVERY == 0) {
      peer.upsert(
          COLLECTION,
          "{'shard_key': %d, 'points': [{'id': 1, 'vector': {'text': [1], 'image': [2]}, 'payload': {'rank': 1}}]}"
              .formatted(key));
    }
  }

  /** Sends a read that needs the new index and would show the deleted vector, and a write. */
  private static void use(Peer peer, int key) {
    var points =
        peer.call(
            "POST",
            COLLECTION + "/points/scroll",
            "{'shard_key': %d, 'order_by': 'rank', 'with_vector': true}".formatted(key));
    assertThat(points.at("/points/0/vector").fieldNames()).toIterable().containsExactly("text");
    peer.call(
        "POST",
        COLLECTION + "/points/payload?wait=true",
        "{'shard_key': %d, 'points': [1], 'payload': {'seen': true}}".formatted(key));
  }

  private static String status(Peer peer) {
    return peer.read(COLLECTION).path("status").asText();
  }
}
