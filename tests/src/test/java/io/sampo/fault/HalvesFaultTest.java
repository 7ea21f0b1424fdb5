package io.sampo.fault;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a minority keeps accepting writes with {@code cluster.serve_in_minority}, and that its
 * writes are merged afterwards.
 */
@Timeout(180)
@Tag("extended")
class HalvesFaultTest {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);

  /** After a stall, an isolated peer leads no write until its catch-up requests have timed out. */
  private static final Duration ALONE_LIMIT = Duration.ofSeconds(60);

  private static final Duration READ_LIMIT = Duration.ofSeconds(5);

  /** Timeout for the peers to reconnect and exchange the writes that they accepted. */
  private static final Duration MERGED_LIMIT = Duration.ofSeconds(60);

  private static final Duration COPIED_LIMIT = Duration.ofSeconds(100);
  private static final Duration THREE_FLUSHES = Duration.ofSeconds(3);

  private static final int SHARDS = 3;
  private static final int POINTS = 60;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void writesAcceptedByEachIsolatedPeerAreReadableEverywhereAfterHealing() {
    var cluster = available();
    cluster.start();
    merges(cluster, List.of(0, 1, 2));
  }

  @Test
  @Tag("long")
  void writesAcceptedByOneIsolatedPeerAreReadableEverywhereAfterHealing() {
    var cluster = available();
    cluster.start();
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
        COPIED_LIMIT,
        () -> {
          cluster.network().isolate(alone.number());
          var end = Instant.now().plus(THREE_FLUSHES);
          while (Instant.now().isBefore(end)) {
            take(collection, alone, points.incrementAndGet());
            take(collection, cluster.leader(), points.incrementAndGet());
          }
          cluster.network().heal();
          merged(collection, points.get());
          return collection.wasCopied();
        });
  }

  private LocalCluster available() {
    var cluster = clusters.cuttable(3);
    cluster.peers().forEach(peer -> peer.set("cluster.serve_in_minority", "true"));
    return cluster;
  }

  private static void merges(LocalCluster cluster, List<Integer> alone) {
    var collection = ReplicatedCollection.create(cluster, SHARDS, cluster.peers().size(), 1);
    alone.forEach(cluster.network()::isolate);
    for (long point = 1; point <= POINTS; point++) {
      take(collection, cluster.peer((int) (point % cluster.peers().size())), point);
    }
    cluster.network().heal();
    merged(collection, POINTS);
  }

  private static void merged(ReplicatedCollection collection, int points) {
    var cluster = collection.cluster();
    cluster.awaitTrue(
        "all points at every peer",
        MERGED_LIMIT,
        () -> cluster.peers().stream().allMatch(peer -> hasAll(collection, peer, points)));
    cluster.awaitAgreement(START_LIMIT);
    collection.awaitActive();
    collection.awaitEqual();
  }

  private static void take(ReplicatedCollection collection, Peer peer, long point) {
    collection
        .cluster()
        .await(
            "write at " + peer,
            ALONE_LIMIT,
            () ->
                Optional.of(collection.upsert(peer, point, point, "weak"))
                    .filter(RequestOutcome::isOk));
  }

  private static boolean hasAll(ReplicatedCollection collection, Peer peer, int points) {
    return PointReads.scrolled(peer.process().url(), collection.name(), READ_LIMIT)
        .filter(found -> found.size() == points)
        .isPresent();
  }
}
