package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a replica dropped while its peer is unreachable does not lose writes that only it
 * holds.
 */
@Tag("long")
class DroppedReplicaFaultTest extends ClusterTestBase {
  private static final int POINTS = 20;

  @Test
  void writesOnlyItHoldsAreHandedOffWhenItsPeerRestarts() {
    var cluster = clusters.sharedCuttable();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var alone = cluster.followers().getLast();
    var others = cluster.running().stream().filter(peer -> peer != alone).toList();
    cluster.network().isolate(alone.number());
    for (long point = 1; point <= POINTS; point++) {
      long number = point;
      cluster.awaitOk("write at " + alone, () -> collection.upsert(alone, number, number));
    }
    var replica =
        alone.process().folder().resolve("storage/collections/" + collection.name() + "/0");
    assertThat(replica).isDirectory();
    collection.dropReplica(others.getFirst(), alone).require(200);
    alone.kill();
    cluster.network().heal();
    assertThat(others).allMatch(peer -> collection.has(peer, 0));

    alone.start();

    cluster.awaitTrue(
        "all points at the others",
        () -> others.stream().allMatch(peer -> collection.has(peer, POINTS)));
    cluster.awaitTrue("removed replica", () -> !Files.exists(replica));
    assertThat(collection.holders()).containsExactlyInAnyOrderElementsOf(others);
  }
}
