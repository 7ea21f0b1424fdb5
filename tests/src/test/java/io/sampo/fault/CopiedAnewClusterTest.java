package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the full copy of a replica that was down for longer than the other replicas retain their
 * WAL.
 */
@Timeout(180)
@Tag("extended")
class CopiedAnewClusterTest {
  private static final Duration START = Duration.ofSeconds(60);
  private static final Duration CHANGE = Duration.ofSeconds(60);
  private static final int POINTS = 40;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void isCopiedAnewWithVectorsThatWereAddedMeanwhile() {
    var cluster = withoutHistory();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var asked = cluster.peer(0);
    var away = cluster.peer(2);
    for (int point = 1; point <= POINTS; point++) {
      assertThat(collection.upsert(asked, point, 1, "weak")).matches(RequestOutcome::isOk);
    }

    away.kill();
    var added =
        asked.send(
            "PUT",
            "/collections/" + collection.name() + "/vectors/more",
            Optional.of("{\"dense\": {\"size\": 2, \"distance\": \"Dot\"}}"),
            CHANGE);
    assertThat(added.isOk()).as(added.toString()).isTrue();
    // A restart usually outlasts the one-second flush interval, after which the WAL is truncated.
    // Retry if it did not.
    cluster.awaitTrue("copy", START, () -> isCopied(collection, away));
    assertThat(away.get("/collections/" + collection.name() + "/points/1").toString())
        .contains("\"n\":2", "\"more\":[1.0,2.0]");
    assertThat(collection.number(away, POINTS)).contains(1L);
  }

  /** Qdrant briefly loses such a replica while it wraps it in a proxy shard and unwraps it. */
  @Test
  @Tag("long")
  void theOnlyCompleteReplicaFailsNoReadWhileItIsCopied() {
    var cluster = withoutHistory();
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1);
    var hosts = collection.holders();
    var source = hosts.getFirst();
    var away = hosts.getLast();
    try (var load = ReplicaLoad.start(collection, List.of(source))) {
      cluster.awaitTrue("copy", START, () -> isCopiedAfterAnAbsence(collection, away));
      var result = load.end();
      assertThat(result.failedReads()).as(result.toString()).isZero();
      assertThat(result.writeFailures()).isEmpty();
      assertThat(result.reads()).isGreaterThan(100);
    }
    collection.awaitEqual();
  }

  private static boolean isCopiedAfterAnAbsence(ReplicatedCollection collection, Peer away) {
    away.kill();
    away.start(START);
    collection.awaitActive();
    return collection.wasCopied();
  }

  private LocalCluster withoutHistory() {
    var cluster = clusters.direct(3);
    ReplicatedCollection.forgetLogs(cluster);
    cluster.start();
    return cluster;
  }

  private static boolean isCopied(ReplicatedCollection collection, Peer away) {
    for (int point = 1; point <= POINTS / 2; point++) {
      assertThat(upsertWithMore(collection, point)).matches(RequestOutcome::isOk);
    }
    away.start(START);
    collection.awaitActive();
    collection.awaitEqual();
    boolean copied = collection.wasCopied();
    if (!copied) {
      away.kill();
    }
    return copied;
  }

  private static RequestOutcome upsertWithMore(ReplicatedCollection collection, int point) {
    var body =
        "{\"points\": [{\"id\": %d, \"vector\": {\"\": %s, \"more\": [1, 2]}, \"payload\": {\"n\": 2}}]}"
            .formatted(point, PointReads.vector(2));
    return collection
        .cluster()
        .peer(0)
        .send(
            "PUT",
            "/collections/" + collection.name() + "/points?wait=true",
            Optional.of(body),
            CHANGE);
  }
}
