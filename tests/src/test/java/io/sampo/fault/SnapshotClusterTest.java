package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a snapshot taken on one peer can be restored on another, and that all replicas
 * converge.
 */
@Timeout(180)
@Tag("extended")
class SnapshotClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Pattern NAME = Pattern.compile("\"name\":\"([^\"]+)\"");
  private static final int POINTS = 40;

  @RegisterExtension final Clusters clusters = new Clusters();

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
    write(collection, maker, 1);
    var location = snapshot(collection, maker);
    write(collection, maker, 2);

    var restored = recover(collection, restorer, location, priority);

    assertThat(restored).matches(RequestOutcome::isOk);
    collection.awaitEqual();
    long expected = priority.equals("replica") ? 2 : 1;
    assertThat(collection.number(maker, POINTS)).contains(expected);
    assertThat(collection.number(restorer, 1)).contains(expected);
    assertThat(restorer.create(cluster.newName(), LIMIT)).matches(RequestOutcome::isOk);
  }

  /** The peer with the shard's only replica is lost and removed, and later joins again. */
  @Test
  void aLostShardComesBackOnAnyPeer() throws IOException {
    var cluster = clusters.shared();
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var lost = collection.holders().getFirst();
    write(collection, lost, 1);
    var heir = cluster.peer((lost.number() + 1) % 3);
    var location = keep(snapshot(collection, lost), heir);
    long id = ShardCommands.id(lost);
    lost.kill();
    for (var response : List.of(collection.count(heir), collection.upsert(heir, 1, 1, "weak"))) {
      assertThat(response.toString())
          .contains("status=503", "shard 0", "peer " + id + " ")
          .doesNotContain("io.sampo", "java.");
    }
    remove(cluster, id, heir);
    assertThat(collection.count(heir).isOk()).isFalse();

    assertThat(recover(collection, heir, location, "snapshot")).matches(RequestOutcome::isOk);

    collection.awaitActive();
    for (var peer : cluster.running()) {
      assertThat(collection.count(peer).toString()).contains("\"count\":" + POINTS);
      assertThat(collection.upsert(peer, 1, 2, "weak")).matches(RequestOutcome::isOk);
    }

    lost.launchJoining(heir);
    cluster.awaitHealth();
    cluster.awaitTrue(
        "reads on the peer that has returned",
        LIMIT,
        () -> collection.number(lost, 1).equals(Optional.of(2L)));
  }

  /**
   * The shard's remaining replicas have missed some writes, and hold others that the snapshot
   * lacks.
   */
  @Test
  @Tag("long")
  void deadReplicasOfALostShardAreRebuiltFromItsSnapshot() throws IOException {
    var cluster = clusters.direct(3);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1);
    var lost = collection.holders().getFirst();
    var dead = collection.holders().getLast();
    var heir = cluster.peer(3 - lost.number() - dead.number());
    write(collection, lost, 1);
    var location = keep(snapshot(collection, lost), heir);
    write(collection, lost, 2);
    assertThat(collection.upsert(lost, POINTS + 1, 2, "weak")).matches(RequestOutcome::isOk);
    dead.kill();
    cluster.awaitTrue(
        "a Dead replica",
        LIMIT,
        () -> collection.upsert(lost, 1, 3, "weak").isOk() && !collection.seesAllActive(heir));
    long id = ShardCommands.id(lost);
    lost.kill();
    dead.launch();
    remove(cluster, id, heir);

    assertThat(recover(collection, heir, location, "replica")).matches(RequestOutcome::isOk);

    collection.awaitActive();
    collection.awaitEqual();
    assertThat(collection.number(dead, POINTS)).contains(1L);
    assertThat(collection.count(dead).toString()).contains("\"count\":" + POINTS);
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

  private static void remove(LocalCluster cluster, long id, Peer asked) {
    cluster.awaitTrue(
        "the removal",
        LIMIT.multipliedBy(2),
        () ->
            asked
                .send("DELETE", "/cluster/peer/" + id + "?force=true", Optional.empty(), LIMIT)
                .isOk());
  }

  /** Each peer holds one of the shards, so its snapshot contains only that shard. */
  private static void shardsThatASnapshotLacksStayAsTheyAre(LocalCluster cluster) {
    var collection = ReplicatedCollection.create(cluster, 3, 1, 1);
    var maker = cluster.peer(0);
    write(collection, maker, 1);
    var location = snapshot(collection, maker);
    write(collection, maker, 2);

    assertThat(recover(collection, cluster.peer(1), location, "snapshot"))
        .matches(RequestOutcome::isOk);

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
    write(collection, maker, 1);

    var made = maker.send("POST", "/backups", Optional.empty(), LIMIT);
    var name = NAME.matcher(made.toString());
    assertThat(name.find()).as(made.toString()).isTrue();
    assertThat(maker.get("/backups").toString()).contains(name.group(1), collection.name());
    write(collection, maker, 2);
    var restored = "/backups/" + name.group(1) + "/restore";
    assertThat(
            maker.send(
                "POST",
                restored,
                Optional.of("{\"collections\": [\"" + collection.name() + "\"]}"),
                LIMIT))
        .matches(RequestOutcome::isOk);
    for (int point = 1; point <= POINTS; point++) {
      assertThat(collection.number(maker, point)).contains(1L);
    }
    assertThat(maker.send("DELETE", "/backups/" + name.group(1), Optional.empty(), LIMIT))
        .matches(RequestOutcome::isOk);
    assertThat(maker.send("POST", restored, Optional.empty(), LIMIT).toString()).contains("404");

    var partial = "/collections/" + collection.name() + "/shards/0/snapshot/partial/";
    var holder =
        cluster.peers().stream()
            .filter(peer -> peer.get(partial + "manifest").isOk())
            .findFirst()
            .orElseThrow();
    var itself = Optional.of("{\"peer_url\": \"" + holder.process().url() + "\"}");
    assertThat(holder.send("POST", partial + "recover_from", itself, LIMIT).toString())
        .contains("\"result\":false");
  }

  private static void write(ReplicatedCollection collection, Peer peer, long number) {
    for (int point = 1; point <= POINTS; point++) {
      assertThat(collection.upsert(peer, point, number, "weak")).matches(RequestOutcome::isOk);
    }
  }

  /** Creates a snapshot and returns its download URL. */
  private static String snapshot(ReplicatedCollection collection, Peer peer) {
    var path = "/collections/" + collection.name() + "/snapshots";
    var made = peer.send("POST", path, Optional.empty(), LIMIT);
    var name = NAME.matcher(made.toString());
    assertThat(name.find()).as(made.toString()).isTrue();
    return peer.process().url() + path + "/" + name.group(1);
  }

  private static RequestOutcome recover(
      ReplicatedCollection collection, Peer peer, String location, String priority) {
    return peer.send(
        "PUT",
        "/collections/" + collection.name() + "/snapshots/recover",
        Optional.of("{\"location\":\"" + location + "\",\"priority\":\"" + priority + "\"}"),
        LIMIT);
  }
}
