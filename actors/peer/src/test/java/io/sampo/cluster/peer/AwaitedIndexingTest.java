package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a resharding does not wait for a graph build that is itself waiting for more points.
 * The clock moves only with the writes, so that such a build would never start.
 */
@Timeout(120)
class AwaitedIndexingTest {
  private static final int DIMENSION = 64;
  private static final int THRESHOLD_POINTS = 400;

  @TempDir Path folder;
  private final AtomicLong seconds = new AtomicLong(Instant.now().getEpochSecond());
  private final Random random = new Random(1);
  private TestNode peer;
  private int points;

  @BeforeEach
  void start() throws IOException {
    peer =
        TestNode.start(
            folder,
            1,
            FreePortAllocator.next(),
            Optional.empty(),
            0,
            Optional.empty(),
            () -> Instant.ofEpochSecond(seconds.get()),
            new TestInstruments());
  }

  @AfterEach
  void stop() {
    peer.close();
  }

  @Test
  @Tag("extended")
  void aReshardingUnderSlowInsertsIndexesItsPointsAtOnce() {
    create(2);
    insertForASecond(3 * THRESHOLD_POINTS);
    Polling.await(() -> info().status() == CollectionInfo.Status.GREEN);
    for (int i = 0; i < 20; i++) {
      insertForASecond(20);
    }
    var collections = peer.node().collections();

    get(collections.reshard("c", ReshardingControlRequest.Start.to(1, null), null));

    var catalog = peer.node().metadataPlane().metadata().catalog();
    get(catalog.await(state -> state.require("c").resharding() == null, TestNode.PATIENCE));
    assertThat(info().indexedVectorsCount()).isGreaterThan(points - THRESHOLD_POINTS);
  }

  private CollectionInfo info() {
    return get(peer.node().collections().info("c"));
  }

  private void create(int shards) {
    long kilobytes = (long) THRESHOLD_POINTS * DIMENSION * Float.BYTES / 1024;
    var optimizers =
        new OptimizersConfig(null, null, null, null, null, kilobytes, null, null, null);
    peer.create(shards, null, null, VectorParams.of(DIMENSION, Distance.COSINE), optimizers);
  }

  private void insertForASecond(int count) {
    var batch = new ArrayList<Point>();
    for (int i = 0; i < count; i++) {
      var vector = new float[DIMENSION];
      for (int j = 0; j < DIMENSION; j++) {
        vector[j] = (float) random.nextGaussian();
      }
      batch.add(
          new Point(
              PointId.num(points++), Map.of("", new VectorValue.Dense(vector)), Payload.EMPTY));
    }
    seconds.incrementAndGet();
    var upsert = new UpdateRequest.Upsert(batch, UpdateRequest.UpdateMode.UPSERT, null, null);
    var options = UpdateFixtures.options(true, WriteOptions.Ordering.WEAK);
    get(peer.node().points().update("c", upsert, options));
  }
}
