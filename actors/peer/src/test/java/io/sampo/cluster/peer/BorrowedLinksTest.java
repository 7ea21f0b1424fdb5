package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.shard.OptimizerReport.Optimization;
import io.sampo.storage.shard.OptimizerReport.Stage;
import io.sampo.storage.shard.OptimizerReport.Work;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that two peers link the points of a shard once. Their clock moves only when the test says
 * so, so that no wait for the other replica runs out.
 */
@Timeout(180)
class BorrowedLinksTest {
  private static final int POINTS = 5_120;
  private static final int DIMENSION = 16;
  private static final ShardId SHARD = new ShardId(0);

  @TempDir Path folder;
  private final AtomicLong seconds = new AtomicLong(Instant.now().getEpochSecond());

  @Test
  void aSecondReplicaAndAStreamedOneTakeTheLinksOfTheFirst() throws IOException {
    try (var one = start(1, Optional.empty());
        var other = start(2, Optional.of(one.uri()))) {
      for (var peer : List.of(one, other)) {
        Polling.await(() -> peer.node().metadataPlane().peers().allowing(PeerUse.TAKE).size() == 2);
      }
      one.create(1, 2, null, VectorParams.of(DIMENSION, Distance.EUCLID), indexingFrom(0));
      insert(one);

      var indexing = indexingFrom(POINTS * DIMENSION * Float.BYTES / 1024);
      var diff = new CollectionDiff(null, null, null, indexing, null, null, null, null, null);
      get(one.node().collections().update("c", diff, null));
      Polling.await(() -> !merges(one).isEmpty() || !merges(other).isEmpty());
      seconds.incrementAndGet();
      Polling.await(() -> !merges(one).isEmpty() && !merges(other).isEmpty());

      assertThat(List.of(borrowed(one), borrowed(other)))
          .containsExactlyInAnyOrder(0L, (long) POINTS);

      var builder = borrowed(one) == 0 ? one : other;
      var borrower = borrowed(one) == 0 ? other : one;
      streamAnew(borrower, builder);

      Polling.await(() -> !merges(builder).isEmpty());
      assertThat(borrowed(builder)).isEqualTo(POINTS);
    }
  }

  private TestNode start(long id, Optional<String> bootstrap) throws IOException {
    return TestNode.start(
        folder,
        id,
        FreePortAllocator.next(),
        bootstrap,
        0,
        Optional.empty(),
        () -> Instant.ofEpochSecond(seconds.get()),
        new TestInstruments());
  }

  private static OptimizersConfig indexingFrom(long kilobytes) {
    return new OptimizersConfig(null, null, null, null, null, kilobytes, null, null, null);
  }

  private static void insert(TestNode peer) {
    var random = new Random(1);
    var points = new ArrayList<Point>();
    for (int id = 0; id < POINTS; id++) {
      var vector = new float[DIMENSION];
      for (int i = 0; i < DIMENSION; i++) {
        vector[i] = random.nextFloat();
      }
      points.add(
          new Point(PointId.num(id), Map.of("", new VectorValue.Dense(vector)), Payload.EMPTY));
    }
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(peer.node().points().update("c", upsert, UpdateFixtures.WAIT));
  }

  /** Drops the target's replica, and fills a new one point by point. */
  private static void streamAnew(TestNode source, TestNode target) {
    var collections = source.node().collections();
    get(collections.changeShards("c", new ReplicaChangeRequest.Drop(SHARD, target.id()), null));
    Polling.await(() -> target.node().dataPlane().registry.all().isEmpty());
    var route = new ReplicaChangeRequest.TransferRoute(SHARD, null, source.id(), target.id());
    var transfer = new ReplicaChangeRequest.Transfer(route, true, TransferMethod.STREAM_RECORDS);
    get(collections.changeShards("c", transfer, null));
    var catalog = source.node().metadataPlane().metadata().catalog();
    get(catalog.await(state -> state.require("c").transfers().isEmpty(), TestNode.PATIENCE));
  }

  private static List<Optimization> merges(TestNode peer) {
    return get(peer.node().collections().optimizations("c")).shards().values().stream()
        .flatMap(report -> report.completed().stream())
        .toList();
  }

  private static long borrowed(TestNode peer) {
    return merges(peer).stream()
        .flatMap(merge -> merge.stages().stream())
        .filter(stage -> stage.work() == Work.BORROW)
        .mapToLong(Stage::done)
        .sum();
  }
}
