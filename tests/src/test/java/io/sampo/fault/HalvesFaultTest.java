package io.sampo.fault;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a minority keeps accepting writes with {@code cluster.serve_in_minority}, and that its
 * writes are merged afterwards.
 */
@Tag("extended")
class HalvesFaultTest extends ClusterTestBase {

  private static final Duration THREE_FLUSHES = Duration.ofSeconds(3);

  private static final int SHARDS = 3;
  private static final int POINTS = 60;

  @Test
  void writesAcceptedByEachIsolatedPeerAreReadableEverywhereAfterHealing() {
    var cluster = available().start();
    merges(cluster, List.of(0, 1, 2));
  }

  @Test
  @Tag("long")
  void writesAcceptedByOneIsolatedPeerAreReadableEverywhereAfterHealing() {
    var cluster = available().start();
    merges(cluster, List.of(cluster.followers().getLast().number()));
  }

  /**
   * All three peers flush and truncate their WAL every second, so one replica needs a full copy.
   */
  @Test
  @Tag("long")
  void writesAcceptedByAnIsolatedPeerSurviveWalTruncation() {
    var cluster = available();
    ReplicatedCollection.forgetLogs(cluster);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var alone = cluster.followers().getLast();
    var points = new AtomicInteger();
    cluster.awaitTrue(
        "copy",
        () -> {
          cluster.network().isolate(alone.number());
          var end = Instant.now().plus(THREE_FLUSHES);
          while (Instant.now().isBefore(end)) {
            collection.awaitWrite(alone, points.incrementAndGet());
            collection.awaitWrite(cluster.leader(), points.incrementAndGet());
          }
          cluster.network().heal();
          merged(collection, points.get());
          return collection.wasCopied();
        });
  }

  private LocalCluster available() {
    return clusters.cuttable(3).set("cluster.serve_in_minority", "true");
  }

  private static void merges(LocalCluster cluster, List<Integer> alone) {
    var collection = ReplicatedCollection.create(cluster, SHARDS, cluster.peers().size(), 1);
    alone.forEach(cluster.network()::isolate);
    for (long point = 1; point <= POINTS; point++) {
      collection.awaitWrite(cluster.peer((int) (point % cluster.peers().size())), point);
    }
    cluster.network().heal();
    merged(collection, POINTS);
  }

  private static void merged(ReplicatedCollection collection, int points) {
    var cluster = collection.cluster();
    cluster.awaitAll("all points at every peer", peer -> collection.has(peer, points));
    cluster.awaitAgreement();
    collection.awaitRecovery();
  }
}
