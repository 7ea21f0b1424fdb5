package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.ClusterStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Removes peers from a cluster of whole nodes in this process. */
@Timeout(180)
class PeerRemovalTest {
  @TempDir Path folder;
  private final List<TestNode> peers = new ArrayList<>();

  @AfterEach
  void stop() {
    peers.forEach(TestNode::close);
  }

  @Test
  void consensusOutlastsTheRemovalOfTheLeaderOfTwo() throws IOException {
    TestNode.startAll(folder, 2, peers);
    peers.forEach(TestNode::awaitVoters);
    var leader = leader();
    var other = peers.get(1 - peers.indexOf(leader));

    assertThat(get(other.node().cluster().removePeer(leader.id(), false, TestNode.PATIENCE)))
        .isTrue();

    Polling.await(() -> status(leader).thread() instanceof ClusterStatus.ConsensusThread.Stopped);
    assertThat(status(other).peers()).containsOnlyKeys(other.id());
    other.create(1, 1, null);
  }

  private TestNode leader() {
    var leader = status(peers.getFirst()).raft().leader().orElseThrow();
    return peers.stream().filter(peer -> peer.id().equals(leader)).findFirst().orElseThrow();
  }

  private static ClusterStatus status(TestNode peer) {
    return peer.node().cluster().status().orElseThrow();
  }
}
