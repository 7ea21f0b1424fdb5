package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionDiff;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the replication of many small shards on two in-process peers. */
@Tag("long")
@Timeout(180)
class BatchedTransfersTest {
  private static final int SHARDS = 64;

  @TempDir Path folder;

  @Test
  void smallShardsShareTheirRaftEntries() throws IOException {
    try (var first = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0);
        var second =
            TestNode.start(folder, 2, FreePortAllocator.next(), Optional.of(first.uri()), 0)) {
      first.create(SHARDS, 1, null);
      var points =
          LongStream.range(0, 20 * SHARDS)
              .mapToObj(id ->
                  new Point(
                      PointId.num(id),
                      Map.of("", new VectorValue.Dense(new float[] {1, id})),
                      Payload.EMPTY))
              .toList();
      var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
      TestNode.get(first.node().points().update("c", upsert, UpdateFixtures.WAIT));
      long before = commit(first);

      var params = new CollectionDiff.ParamsDiff(2, null, null, null, null, null, null);
      TestNode.get(
          first
              .node()
              .collections()
              .update(
                  "c",
                  new CollectionDiff(null, null, null, null, params, null, null, null, null),
                  null));
      Polling.await(() -> hasAllShards(first) && hasAllShards(second));

      assertThat(commit(first) - before)
          .as("a transfer alone takes three entries")
          .isLessThan(2 * SHARDS);
      assertThat(TestNode.get(first.node().cluster().digests("c")))
          .hasSize(SHARDS)
          .isEqualTo(TestNode.get(second.node().cluster().digests("c")));
    }
  }

  private static long commit(TestNode peer) {
    return peer.node().cluster().status().orElseThrow().raft().commit();
  }

  private static boolean hasAllShards(TestNode peer) {
    var info = TestNode.get(peer.node().cluster().collection("c"));
    return info.transfers().isEmpty() && info.local().size() == SHARDS;
  }
}
