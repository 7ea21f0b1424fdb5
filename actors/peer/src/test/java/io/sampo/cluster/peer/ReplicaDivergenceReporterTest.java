package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the repair of replicas that have equal version vectors but different data. */
@Timeout(90)
class ReplicaDivergenceReporterTest {
  private static final PeerId STRANGER = new PeerId(9);

  @TempDir Path folder;

  @Test
  void divergentReplicasAreDetectedAndRepaired() throws IOException {
    try (var first = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0);
        var second =
            TestNode.start(folder, 2, FreePortAllocator.next(), Optional.of(first.uri()), 0)) {
      first.create(1, 2, null);
      var toFirst = line(second);
      var toSecond = line(first);
      // Both writes use the same stamp, so the version vectors match. If a replica receives the
      // other's operation first, they do not diverge and the loop retries.
      for (int tick = 1; digest(first).equals(digest(second)); tick++) {
        var one = tell(toFirst, first, "one", tick, 2L * tick);
        var other = tell(toSecond, second, "other", tick, 2L * tick + 1);
        one.forEach(TestNode::get);
        other.forEach(TestNode::get);
      }

      Polling.await(() -> !first.node().upkeep().issues().list().isEmpty());
      assertThat(first.node().upkeep().issues().list())
          .singleElement()
          .isInstanceOfSatisfying(
              Issue.DivergedReplicas.class,
              issue -> assertThat(issue.peer()).isEqualTo(second.id()));
      Polling.await(() -> first.node().upkeep().issues().list().isEmpty());
      assertThat(digest(first)).isEqualTo(digest(second));
    }
  }

  private static Map<Integer, Digest> digest(TestNode node) {
    return get(node.node().cluster().digests("c"));
  }

  private static ReplicaClient line(TestNode from) {
    return from.node().metadataPlane().client(from.id(), Runnable::run);
  }

  /**
   * Writes a point directly to one replica, with the given value and timestamp, bypassing
   * replication.
   */
  private static List<CompletionStage<?>> tell(
      ReplicaClient line, TestNode node, String value, long tick, long hlt) {
    var replica = node.node().catalog().resolve("c").orElseThrow().replica(new ShardId(0));
    var point =
        new ReplicatedPoint(
            PointId.num(1),
            PointWriteTimestamps.put(new Stamp(STRANGER, 1, 1, hlt)),
            Payloads.encode(Map.of("value", value)),
            Map.of("", new VectorValue.Dense(new float[] {1, 2})));
    var operation =
        new OperationLogged(
            0, new Stamp(STRANGER, 1, tick, 1), new UpdateOperation.MergePoints(List.of(point)));
    return line
        .send(List.of(node.id()), replica, List.of(operation), true, TestNode.PATIENCE)
        .getFirst()
        .stream()
        .<CompletionStage<?>>map(copy -> copy.progress().applied())
        .toList();
  }
}
