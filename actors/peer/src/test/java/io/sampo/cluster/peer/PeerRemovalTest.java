package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.ClusterStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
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

  @Test
  @Tag("extended")
  void aClusterShrinksThroughItsLeadersAndGrowsAgain() throws IOException {
    TestNode.startAll(folder, 3, peers);
    peers.forEach(TestNode::awaitVoters);
    var left = new ArrayList<TestNode>();

    var first = leader();
    // The request for a drain waits only briefly for a coordinator.
    get(first.node().cluster().putMetadata("ready", "true", true, TestNode.PATIENCE));
    assertThat(get(first.node().cluster().drainPeer(first.id(), TestNode.PATIENCE))).isTrue();
    left.add(stop(first));
    Polling.await(() -> status(peers.getFirst()).peers().size() == 2);
    var second = leader();
    assertThat(get(second.node().cluster().removePeer(second.id(), false, TestNode.PATIENCE)))
        .isTrue();
    left.add(stop(second));

    var last = peers.getFirst();
    assertThat(status(last).peers()).containsOnlyKeys(last.id());
    for (var peer : left) {
      peers.add(TestNode.start(folder, peer.id().value(), peer.port(), Optional.of(last.uri()), 0));
    }
    last.awaitVoters();
    assertThat(status(last).peers()).hasSize(3);
    last.create(1, 3, null);
  }

  @Test
  @Tag("extended")
  void oneOfTwoPeersStaysIfBothAreRemovedAtOnce() throws IOException {
    TestNode.startAll(folder, 2, peers);
    peers.forEach(TestNode::awaitVoters);
    var cluster = peers.getFirst().node().cluster();

    var removals =
        peers.stream()
            .map(peer -> cluster.removePeer(peer.id(), true, TestNode.PATIENCE))
            .map(removal -> removal.handle((_, failure) -> String.valueOf(failure)))
            .toList();

    var errors = removals.stream().map(TestNode::get).toList();
    int removed = errors.indexOf("null");
    assertThat(removed).as(errors.toString()).isNotNegative();
    assertThat(errors.get(1 - removed)).contains("Cannot remove the only peer");
    stop(peers.get(removed));
    peers.getFirst().create(1, 1, null);
  }

  private TestNode stop(TestNode peer) {
    peers.remove(peer);
    peer.close();
    return peer;
  }

  private TestNode leader() {
    var leader = new AtomicReference<TestNode>();
    Polling.await(() -> {
      peers.stream()
          .filter(peer -> status(peer).raft().leader().equals(Optional.of(peer.id())))
          .forEach(leader::set);
      return leader.get() != null;
    });
    return Objects.requireNonNull(leader.get());
  }

  private static ClusterStatus status(TestNode peer) {
    return peer.node().cluster().status().orElseThrow();
  }
}
