package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that peers stop gracefully and rejoin without an error. */
@Tag("extended")
class GracefulRestartClusterTest extends ClusterTestBase {

  @Test
  void aTerminatedPeerExitsWithZeroAndRejoins() {
    var cluster = clusters.shared();
    assertRestartsCleanly(cluster, List.of(cluster.leader()));
  }

  @Test
  @Tag("long")
  void survivesARollingRestart() {
    var cluster = clusters.started(3);
    assertRestartsCleanly(cluster, cluster.peers());
    assertThat(cluster.peers()).noneMatch(peer -> peer.logs(" ERROR "));
  }

  private static void assertRestartsCleanly(LocalCluster cluster, List<Peer> peers) {
    var earlierErrors = cluster.logged(" ERROR ");
    for (var peer : peers) {
      assertThat(peer.terminate()).as("%s", peer).isZero();
      cluster.awaitHealth();
      peer.start();
      cluster.awaitHealth();
    }
    assertThat(cluster.logged(" ERROR ")).isEqualTo(earlierErrors);
  }
}
