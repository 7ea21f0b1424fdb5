package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a full disk on one peer. Uses an in-memory file system, which only root can mount. */
@Timeout(240)
@Tag("long")
class DiskFullFaultTest {
  private static final String SIZE = "96m";
  private static final Duration BACK_LIMIT = Duration.ofSeconds(60);
  private static final Duration WRITE_LIMIT = Duration.ofSeconds(5);

  private static final Duration FULL_LIMIT = Duration.ofSeconds(30);

  /**
   * Timeout for the cluster to resume. A peer whose log makes no progress counts as lost after
   * eight seconds.
   */
  private static final Duration GO_ON_LIMIT = Duration.ofSeconds(20);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void aFollowerWithAFullDiskHarmsNobodyAndIsBackWithTheSpace() throws Exception {
    fullDisk(false);
  }

  @Test
  void aLeaderWithAFullDiskIsReplacedAndIsBackWithTheSpace() throws Exception {
    fullDisk(true);
  }

  /** The first peer leads unless there was an election. Each restart of a leader causes another. */
  private static void makeLeader(LocalCluster cluster, Peer wanted) {
    for (int restarts = 0; restarts < 10 && cluster.leader() != wanted; restarts++) {
      var leader = cluster.leader();
      leader.kill();
      leader.launch();
      cluster.awaitHealth();
    }
    assertThat(cluster.leader()).isSameAs(wanted);
  }

  private void fullDisk(boolean ofTheLeader) throws Exception {
    var cluster = clusters.direct(3);
    var small = cluster.peer(ofTheLeader ? 0 : 2);
    try (var disk = SmallDisk.of(small, SIZE);
        cluster) {
      cluster.start();
      if (ofTheLeader) {
        makeLeader(cluster, small);
      }
      var other = cluster.peer(1);
      var ledger = new CollectionLedger();
      disk.fill();

      var number = new AtomicInteger();
      cluster.awaitTrue(
          "a full log",
          FULL_LIMIT,
          () -> {
            put(other, number.getAndIncrement());
            return !small.process().isAlive()
                || small.view().map(view -> !view.thread().equals("working")).orElse(false);
          });
      cluster.awaitTrue(
          "a change without the full peer",
          GO_ON_LIMIT,
          () -> {
            var name = cluster.newName();
            var response = other.create(name, WRITE_LIMIT);
            ledger.created(name, response);
            return response.isOk();
          });

      disk.empty();
      if (!small.process().isAlive()) {
        System.out.println("the peer with the full disk had ended by itself");
        small.launch();
      }
      cluster.awaitAgreement(BACK_LIMIT);
      cluster.awaitHealth();
      assertThat(ledger.settle(cluster.awaitSameCollections())).isEmpty();
    } catch (SmallDisk.MountFailedException e) {
      throw new AssertionError("this test needs the right to mount a tmpfs", e);
    }
  }

  private static void put(Peer peer, int number) {
    peer.send(
        "PUT",
        "/cluster/metadata/keys/k" + number,
        Optional.of("\"" + "x".repeat(32 * 1024) + "\""),
        WRITE_LIMIT);
  }
}
