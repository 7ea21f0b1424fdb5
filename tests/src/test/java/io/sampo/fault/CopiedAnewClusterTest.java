package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Response;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the full copy of a replica that was down for longer than the other replicas retain their
 * WAL.
 */
@Tag("extended")
class CopiedAnewClusterTest extends ClusterTestBase {
  private static final int POINTS = 40;

  @Test
  void isCopiedAnewWithVectorsThatWereAddedMeanwhile() {
    var cluster = withoutHistory();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var asked = cluster.peer(0);
    var away = cluster.peer(2);
    collection.fill(asked, POINTS, 1);

    away.kill();
    asked.call(
        "PUT", collection.path() + "/vectors/more", "{'dense': {'size': 2, 'distance': 'Dot'}}");
    // A restart usually outlasts the one-second flush interval, after which the WAL is truncated.
    // Retry if it did not.
    cluster.awaitTrue("copy", () -> isCopied(collection, away));
    assertThat(away.get(collection.path() + "/points/1").toString())
        .contains("\"n\":2", "\"more\":[1.0,2.0]");
    assertThat(collection.number(away, POINTS)).contains(1L);
  }

  /** Qdrant briefly loses such a replica while it wraps it in a proxy shard and unwraps it. */
  @Test
  @Tag("long")
  void theOnlyCompleteReplicaFailsNoReadWhileItIsCopied() {
    var cluster = withoutHistory();
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1);
    var source = collection.holders().getFirst();
    var away = collection.holders().getLast();
    try (var load = new Load(collection, List.of(source))) {
      cluster.awaitTrue("copy", () -> isCopiedAfterAnAbsence(collection, away));
      load.check(List.of());
      assertThat(load.reads()).isGreaterThan(100);
    }
    collection.awaitEqual();
  }

  private static boolean isCopiedAfterAnAbsence(ReplicatedCollection collection, Peer away) {
    away.kill();
    away.start();
    collection.awaitActive();
    return collection.wasCopied();
  }

  private LocalCluster withoutHistory() {
    var cluster = clusters.direct(3);
    ReplicatedCollection.forgetLogs(cluster);
    return cluster.start();
  }

  private static boolean isCopied(ReplicatedCollection collection, Peer away) {
    for (int point = 1; point <= POINTS / 2; point++) {
      upsertWithMore(collection, point).require(200);
    }
    away.start();
    collection.awaitRecovery();
    boolean copied = collection.wasCopied();
    if (!copied) {
      away.kill();
    }
    return copied;
  }

  private static Response upsertWithMore(ReplicatedCollection collection, int point) {
    var body =
        "{'points': [{'id': %d, 'vector': {'': %s, 'more': [1, 2]}, 'payload': {'n': 2}}]}"
            .formatted(point, ExpectedPoint.vectorOf(2));
    return collection.cluster().peer(0).put(collection.path() + "/points?wait=true", body);
  }
}
