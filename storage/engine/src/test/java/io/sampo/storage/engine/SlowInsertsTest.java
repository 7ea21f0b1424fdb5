package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins with one graph, and a backlog of 1.5 indexing thresholds that is waiting. */
class SlowInsertsTest {
  private static final int DIMENSION = 128;
  private static final int THRESHOLD_POINTS = 1_000;
  private static final int POINTS_PER_SECOND = 50;

  @TempDir Path folder;
  private final Random random = new Random(1);
  private EngineHarness rig;
  private int points;

  @BeforeEach
  void trickle() {
    long kilobytes = (long) THRESHOLD_POINTS * DIMENSION * Float.BYTES / 1024;
    var params =
        new VectorParams(
            DIMENSION, Distance.COSINE, EngineHarness.CHEAP_GRAPH, null, null, null, null, false);
    var optimizers =
        new OptimizersConfig(null, null, null, null, null, kilobytes, null, null, null);
    var config = EngineHarness.config(VectorsConfig.unnamed(params), optimizers);
    rig = new EngineHarness(folder, config, LocalDisk.INSTANCE, EngineHarness.LARGE_SEGMENTS);
    insertUpTo(THRESHOLD_POINTS * 5 / 2);
    assertThat(merges()).isOne();
    assertThat(rig.engine().info().status()).isEqualTo(CollectionInfo.Status.YELLOW);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private float[] vector() {
    var vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return vector;
  }

  private void insertUpTo(int count) {
    while (points < count) {
      var batch = new ArrayList<Point>();
      for (int i = 0; i < POINTS_PER_SECOND; i++) {
        var vectors = Map.<String, VectorValue>of("", new VectorValue.Dense(vector()));
        batch.add(new Point(PointId.num(points++), vectors, Payloads.encode(Map.of())));
      }
      rig.pass(Duration.ofSeconds(1));
      rig.apply(new UpdateOperation.Upsert(batch));
      rig.runBackground();
    }
  }

  private int merges() {
    return rig.engine().stats().optimizer().completed().size();
  }

  @Test
  void indexesFourThresholdsAtOnce() {
    insertUpTo(5 * THRESHOLD_POINTS - POINTS_PER_SECOND);
    assertThat(merges()).isOne();

    insertUpTo(5 * THRESHOLD_POINTS + POINTS_PER_SECOND);

    assertThat(merges()).isEqualTo(2);
    assertThat(rig.engine().info().status()).isEqualTo(CollectionInfo.Status.GREEN);
  }

  @Test
  void aRequestedVacuumDoesNotWait() {
    rig.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(0))));

    var _ = rig.engine().vacuum();
    rig.runBackground();

    assertThat(merges()).isGreaterThan(1);
  }

  @Test
  @Tag("long")
  void manySearchesEndTheWait() {
    var query = vector();
    for (int i = 0; i < 10_000; i++) {
      var _ = rig.search("", query, 1);
    }

    insertUpTo(points + 1);

    assertThat(merges()).isEqualTo(2);
  }
}
