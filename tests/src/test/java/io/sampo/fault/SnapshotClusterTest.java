package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.collect.Iterables;
import io.sampo.harness.Response;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests that a snapshot taken on one peer can be restored on another, and that all replicas
 * converge.
 */
@Tag("extended")
class SnapshotClusterTest extends ClusterTestBase {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int POINTS = 40;

  @TestFactory
  Stream<DynamicTest> restores() {
    var cluster = clusters.shared();
    return Stream.of(
        dynamicTest("backups", () -> backupsAndPartialSnapshotsWorkOverRest(cluster)),
        dynamicTest("priorities", () -> allReplicasAreEqualAfterARestoration(cluster)),
        dynamicTest("missing shards", () -> shardsThatASnapshotLacksStayAsTheyAre(cluster)));
  }

  /**
   * In Qdrant, priority {@code replica} halts consensus, and {@code no_sync} can leave replicas
   * diverged.
   */
  private static void allReplicasAreEqualAfterARestoration(LocalCluster cluster) {
    restoreAndCompare(cluster, "no_sync");
    restoreAndCompare(cluster, "snapshot");
    restoreAndCompare(cluster, "replica");
  }

  private static void restoreAndCompare(LocalCluster cluster, String priority) {
    var collection = ReplicatedCollection.create(cluster, 2, 3, 1);
    var maker = cluster.peer(0);
    var restorer = cluster.peer(1);
    collection.fill(maker, POINTS, 1);
    var location = snapshot(collection, maker);
    collection.fill(maker, POINTS, 2);

    var restored = recover(collection, restorer, location, priority);

    restored.require(200);
    collection.awaitEqual();
    long expected = priority.equals("replica") ? 2 : 1;
    assertThat(collection.number(maker, POINTS)).contains(expected);
    assertThat(collection.number(restorer, 1)).contains(expected);
    restorer.create(cluster.newName(), LIMIT).require(200);
  }

  /** The peer with the shard's only replica is lost and removed, and later joins again. */
  @Test
  void aLostShardComesBackOnAnyPeer() throws IOException {
    var cluster = clusters.shared();
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var lost = collection.holders().getFirst();
    collection.fill(lost, POINTS, 1);
    var heir = cluster.peer((lost.number() + 1) % 3);
    var location = keep(snapshot(collection, lost), heir);
    long id = lost.id();
    lost.kill();
    for (var response : List.of(collection.count(heir), collection.upsert(heir, 1, 1))) {
      assertThat(response.toString())
          .contains("status=503", "shard 0", "peer " + id + " ")
          .doesNotContain("io.sampo", "java.");
    }
    cluster.awaitOk("the removal", () -> heir.remove(id, "force=true"));
    assertThat(collection.count(heir).isOk()).isFalse();

    recover(collection, heir, location, "snapshot").require(200);

    collection.awaitActive();
    for (var peer : cluster.running()) {
      assertThat(collection.size(peer)).isEqualTo(POINTS);
      collection.write(peer, 1, 2);
    }

    lost.launchJoining(heir);
    cluster.awaitHealth();
    cluster.awaitTrue(
        "reads on the peer that has returned",
        () -> collection.number(lost, 1).equals(Optional.of(2L)));
  }

  /**
   * The shard's remaining replicas have missed some writes, and hold others that the snapshot
   * lacks.
   */
  @Test
  @Tag("long")
  void deadReplicasOfALostShardAreRebuiltFromItsSnapshot() throws IOException {
    var cluster = clusters.started(3);
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1);
    var lost = collection.holders().getFirst();
    var dead = collection.holders().getLast();
    var heir = cluster.peer(3 - lost.number() - dead.number());
    collection.fill(lost, POINTS, 1);
    var location = keep(snapshot(collection, lost), heir);
    collection.fill(lost, POINTS, 2);
    collection.write(lost, POINTS + 1, 2);
    dead.kill();
    cluster.awaitTrue(
        "a Dead replica",
        () -> collection.upsert(lost, 1, 3).isOk() && !collection.seesAllActive(heir));
    long id = lost.id();
    lost.kill();
    dead.launch();
    cluster.awaitOk("the removal", () -> heir.remove(id, "force=true"));

    recover(collection, heir, location, "replica").require(200);

    collection.awaitRecovery();
    assertThat(collection.number(dead, POINTS)).contains(1L);
    assertThat(collection.size(dead)).isEqualTo(POINTS);
  }

  /**
   * Downloads a snapshot into a peer's snapshot directory and returns its location for that peer.
   */
  private static String keep(String url, Peer peer) throws IOException {
    var file =
        Files.createDirectories(peer.process().folder().resolve("snapshots")).resolve("kept");
    try (var in = URI.create(url).toURL().openStream()) {
      Files.copy(in, file);
    }
    return file.toUri().toString();
  }

  /** Each peer holds one of the shards, so its snapshot contains only that shard. */
  private static void shardsThatASnapshotLacksStayAsTheyAre(LocalCluster cluster) {
    var collection = ReplicatedCollection.create(cluster, 3, 1, 1);
    var maker = cluster.peer(0);
    collection.fill(maker, POINTS, 1);
    var location = snapshot(collection, maker);
    collection.fill(maker, POINTS, 2);

    recover(collection, cluster.peer(1), location, "snapshot").require(200);

    long old = 0;
    for (int point = 1; point <= POINTS; point++) {
      old += collection.number(maker, point).orElseThrow() == 1 ? 1 : 0;
    }
    assertThat(old).isBetween(1L, POINTS - 1L);
  }

  /**
   * One backup call covers the shards of all peers, and a partial snapshot against a shard's own
   * state has nothing to send.
   */
  private static void backupsAndPartialSnapshotsWorkOverRest(LocalCluster cluster) {
    var collection = ReplicatedCollection.create(cluster, 3, 1, 1);
    var maker = cluster.peer(0);
    collection.fill(maker, POINTS, 1);

    var name = maker.call("POST", "/backups", "").path("name").asText();
    assertThat(maker.get("/backups").toString()).contains(name, collection.name());
    collection.fill(maker, POINTS, 2);
    var restored = "/backups/" + name + "/restore";
    maker.post(restored, "{'collections': ['" + collection.name() + "\"]}").require(200);
    for (int point = 1; point <= POINTS; point++) {
      assertThat(collection.number(maker, point)).contains(1L);
    }
    maker.delete("/backups/" + name).require(200);
    assertThat(maker.post(restored, "").toString()).contains("404");

    var partial = collection.path() + "/shards/0/snapshot/partial/";
    var holder = Iterables.find(cluster.peers(), peer -> peer.get(partial + "manifest").isOk());
    var itself = "{'peer_url': '%s'}".formatted(holder.process().url());
    assertThat(holder.post(partial + "recover_from", itself).toString())
        .contains("\"result\":false");
  }

  /** Creates a snapshot and returns its download URL. */
  private static String snapshot(ReplicatedCollection collection, Peer peer) {
    var path = collection.path() + "/snapshots";
    return peer.process().url() + path + "/" + peer.call("POST", path, "").path("name").asText();
  }

  private static Response recover(
      ReplicatedCollection collection, Peer peer, String location, String priority) {
    var body = "{'location': '%s', 'priority': '%s'}".formatted(location, priority);
    return peer.put(collection.path() + "/snapshots/recover", body);
  }
}
