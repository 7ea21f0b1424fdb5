package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a listener peer, a peer in recovery mode and a peer with corrupt data. The subject is
 * always the second of three peers, which all hold a replica of the only shard.
 */
class NodeModeClusterTest extends ClusterTestBase {
  private static final int POINTS = 50;

  @Test
  @Tag("long")
  void listenerModeRecoveryModeAndDataLossOnOnePeer() throws IOException {
    var cluster = clusters.started(3);
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var first = cluster.peer(0);
    var second = cluster.peer(1);
    long id = second.id();
    collection.fill(first, POINTS, 1);

    second.set("storage.node_type", "Listener");
    second.restart();
    collection.awaitLayout("Listener", layout -> layout.state(0, id).equals("Listener"));
    collection.fill(second, POINTS, 2);
    collection.awaitEqual();
    assertThat(collection.number(second, 7)).contains(2L);

    second.set("storage.node_type", "Normal");
    second.restart();
    collection.awaitRecovery();

    second.set("storage.recovery_mode", "it runs out of memory");
    second.restart();
    assertThat(second.logs("recovery mode: it runs out of memory")).isTrue();
    assertThat(collection.number(second, 7)).contains(2L);
    collection.fill(first, POINTS, 3);
    assertThat(collection.number(second, 7)).contains(3L);
    collection.awaitLayout("Dead", layout -> layout.state(0, id).equals("Dead"));
    long copied = countTransfers(cluster);

    cluster.awaitHealth(); // the coordinator checks Dead replicas on every metadata change
    collection.awaitLayout("Dead", layout -> layout.state(0, id).equals("Dead"));
    assertThat(countTransfers(cluster))
        .as("copies for a peer that cannot open them")
        .isEqualTo(copied);
    second.unset("storage.recovery_mode");
    second.restart();
    collection.awaitRecovery();

    second.terminate();
    damage(second, collection);
    second.start();
    collection.awaitRecovery();
    assertThat(second.logs("Not opening replica")).isTrue();
    assertThat(collection.number(second, 7)).contains(3L);
  }

  @Test
  void aLoneNodeInRecoveryModeSaysWhyAndCanDeleteCollections() {
    var cluster = clusters.started(1);
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var only = cluster.peer(0);
    collection.fill(only, POINTS, 1);
    var unwanted = ReplicatedCollection.create(cluster, 1, 1, 1);
    unwanted.fill(only, POINTS, 1);

    only.set("storage.recovery_mode", "it runs out of memory");
    only.restart();
    assertThat(collection.count(only).toString())
        .contains("500", "Failed to count,  it runs out of memory");
    assertThat(collection.upsert(only, 1, 9).toString())
        .contains("500", "Failed to Update Points,  it runs out of memory");
    assertThat(only.get(collection.path()).toString()).contains("500");
    unwanted.drop();
    assertThat(only.collections().orElseThrow()).containsExactly(collection.name());

    only.unset("storage.recovery_mode");
    only.restart();
    assertThat(collection.number(only, 7)).contains(1L);
  }

  private static void damage(Peer peer, ReplicatedCollection collection) throws IOException {
    var manifest =
        peer.storage().resolve("collections/%s/0/manifest.json".formatted(collection.name()));
    assertThat(manifest).exists();
    Files.writeString(manifest, "torn");
  }

  private static long countTransfers(LocalCluster cluster) {
    return cluster.logged(" transfer of shard ").stream()
        .filter(line -> line.contains("Starting "))
        .count();
  }
}
