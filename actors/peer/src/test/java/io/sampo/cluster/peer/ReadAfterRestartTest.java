package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.shard.model.Reach;
import io.sampo.storage.model.Filter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads from a cluster whose peers have all restarted, while they elect a leader. */
@Tag("extended")
class ReadAfterRestartTest {
  @TempDir Path folder;
  private final List<TestNode> peers = new ArrayList<>();

  @AfterEach
  void stopAll() {
    peers.reversed().forEach(TestNode::close);
    peers.clear();
  }

  @Test
  void aPeerThatReachesAMajorityAnswersOnceItHasTheMetadata() throws IOException {
    TestNode.startAll(folder, 2, peers);
    var first = peers.getFirst();
    var second = peers.getLast();
    first.create(1, 2, null);
    first.awaitVoters();

    for (int round = 0; round < 3; round++) {
      stopAll();
      peers.add(TestNode.start(folder, 1, first.port(), Optional.empty(), 0));
      peers.add(TestNode.start(folder, 2, second.port(), Optional.of(first.uri()), 0));
      var node = peers.getLast().node();
      Polling.await(() -> node.metadataPlane().peers().reach() == Reach.MAJORITY);

      var count = new PointRead.Count(Filter.ALL, true, null);
      assertThat(get(node.points().read("c", count, ReadOptions.DEFAULT))).isZero();
    }
  }
}
