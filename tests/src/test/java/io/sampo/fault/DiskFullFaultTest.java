package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Json;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.SmallDisk;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests full disks. Uses file systems of its own, which only root can mount. */
@Tag("long")
class DiskFullFaultTest extends ClusterTestBase {
  private static final String SIZE = "112m";
  private static final long MOSTLY_FREE_BYTES = 80 << 20;
  private static final String COLLECTION = "/collections/c";
  private static final String POINTS = COLLECTION + "/points";
  private static final String INDEX = "{'field_name': 'n', 'field_schema': 'integer'}";
  private static final String EDIT_BY_FILTER =
      "{'payload': {'n': 1}, 'filter': {'must': [{'has_id': [0]}]}}";

  /** Points per upsert, of 20 KB each. */
  private static final int BATCH = 20;

  private final Random random = new Random(1);
  private final List<SmallDisk> disks = new ArrayList<>();

  private LocalCluster start(int size) {
    var cluster = clusters.direct(size);
    for (var peer : cluster.peers()) {
      disks.add(peer.installDisk(SIZE));
    }
    cluster.start();
    assertThat(create(cluster.peer(0), "c", size)).isEqualTo(200);
    return cluster;
  }

  private static int create(Peer peer, String name, int replicas) {
    var settings = "'shard_number': 1, 'replication_factor': " + replicas;
    return peer.create(name, settings).requireArrival().status();
  }

  private int upsert(Peer peer, int batch) {
    var points =
        Json.points(
            batch * BATCH,
            (batch + 1) * BATCH,
            id -> "{'id': %d, 'vector': [1, 2], 'payload': {'text': '%s'}}".formatted(id, noise()));
    return peer.put(POINTS + "?wait=true", points).requireArrival().status();
  }

  private String noise() {
    var bytes = new byte[10_000];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static int edit(Peer peer) {
    return peer.post(POINTS + "/payload?wait=true", EDIT_BY_FILTER).requireArrival().status();
  }

  private static int delete(Peer peer, String selector) {
    return peer.post(POINTS + "/delete?wait=true", selector).requireArrival().status();
  }

  private static List<String> states(Peer peer) {
    return peer.read("/collections/c/cluster").findValuesAsText("state");
  }

  /** Upserts until one is rejected, and returns the number of those that were not. */
  private int fillByUpserts(LocalCluster cluster) {
    for (int batch = 0; ; batch++) {
      int status = upsert(cluster.peer(batch % cluster.peers().size()), batch);
      if (status != 200) {
        assertThat(status).isEqualTo(507);
        return batch;
      }
    }
  }

  @Test
  void aNodeWhoseReserveWasTakenNamesTheDiskAndReturnsWithTheSpace() {
    var cluster = start(1);
    var node = cluster.peer(0);
    assertThat(upsert(node, 0)).isEqualTo(200);

    int status = 200;
    for (int i = 0; i < 100 && status == 200; i++) {
      var value = '"' + noise() + '"';
      disks.getFirst().fill();
      status = node.put("/cluster/metadata/keys/k?wait=true", value).requireArrival().status();
    }
    assertThat(status).isEqualTo(507);
    assertThat(node.count(COLLECTION)).isEqualTo(BATCH);

    node.kill();
    disks.getFirst().fill();
    node.launch();
    assertThat(node.process().awaitExit()).isNotZero();
    assertThat(node.process().output()).contains("Free a few").doesNotContain("move it away");

    disks.getFirst().empty();
    node.start();
    assertThat(node.count(COLLECTION)).isEqualTo(BATCH);
  }

  @Test
  void aNodeThatAnotherProcessHasFilledRestartsAndFreesDeletedPoints() {
    var cluster = start(1);
    var node = cluster.peer(0);
    int batches = fillByUpserts(cluster);
    node.kill();
    disks.getFirst().fill();
    node.start();
    cluster.awaitTrue("a ready node", node::isReady);
    assertThat(node.count(COLLECTION)).isEqualTo(batches * BATCH);

    disks.getFirst().fill();
    assertThat(upsert(node, 0)).isEqualTo(507);
    node.put("/collections/c/index?wait=true", INDEX).require(507);
    assertThat(create(node, "other", 1)).isEqualTo(507);
    assertThat(delete(node, "{'filter': {}}")).isEqualTo(200);

    cluster.awaitTrue("an upsert", () -> upsert(node, 0) == 200);
    assertThat(node.count(COLLECTION)).isEqualTo(BATCH);
    assertThat(node.logs("\tat ")).as("a stack trace").isFalse();
  }

  @Test
  void writesGoPastAFullPeerAndMarkNoReplicaDeadWhenAllAreFull() {
    var cluster = start(3);
    int batches = fillByUpserts(cluster);
    assertThat(states(cluster.peer(0))).containsExactly("Active", "Active", "Active");
    assertThat(cluster.peer(1).count(COLLECTION)).isEqualTo(batches * BATCH);
    assertThat(delete(cluster.peer(2), "{'filter': {}}")).isEqualTo(200);
    cluster.awaitTrue(
        "the space of the deleted points",
        () -> disks.stream().allMatch(disk -> disk.space() > MOSTLY_FREE_BYTES));
    assertThat(upsert(cluster.peer(0), 0)).isEqualTo(200);
    cluster.awaitTrue("an edit by filter", () -> edit(cluster.peer(0)) == 200);

    disks.forEach(SmallDisk::fill);
    for (var peer : cluster.peers()) {
      assertThat(List.of(upsert(peer, 1), edit(peer))).containsOnly(507);
      assertThat(delete(peer, "{'points': [%d]}".formatted(1 + peer.number()))).isEqualTo(200);
    }
    for (var peer : cluster.peers()) {
      assertThat(peer.count(COLLECTION)).isEqualTo(BATCH - 3);
      assertThat(states(peer)).containsExactly("Active", "Active", "Active");
    }
    disks.forEach(SmallDisk::empty);
    cluster.awaitTrue("an upsert", () -> upsert(cluster.peer(0), 0) == 200);

    // Each peer is full in turn, so the leaders of Raft and of the shard are too.
    for (var full : cluster.peers()) {
      var disk = full.disk().orElseThrow();
      disk.fill();
      for (var peer : cluster.peers()) {
        cluster.awaitTrue("an edit by filter", () -> edit(peer) == 200);
        assertThat(upsert(peer, 1)).isEqualTo(200);
      }
      cluster.awaitTrue("a new collection", () -> create(full, "beside" + full.number(), 1) == 200);
      disk.empty();
      cluster.awaitTrue(
          "the recovery of its replica", () -> states(full).stream().allMatch("Active"::equals));
      assertThat(full.count(COLLECTION)).isEqualTo(2 * BATCH);
    }
    cluster.awaitAgreement();
    for (var peer : cluster.peers()) {
      assertThat(peer.read("/collections").findValuesAsText("name"))
          .containsExactlyInAnyOrder("c", "beside0", "beside1", "beside2");
    }
  }
}
