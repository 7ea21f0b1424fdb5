package io.sampo.storage.engine;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests closing a shard, or killing its process, during an HNSW build. */
class InterruptedBuildTest {
  private static final int POINTS = 4_000;

  @TempDir Path folder;

  private final ScriptedDisk disk = new ScriptedDisk();

  private static CollectionConfig config(long threads) {
    var soon = new OptimizersConfig(null, null, null, null, null, 100L, null, null, null);
    var plain =
        EngineHarness.config(VectorsConfig.unnamed(VectorParams.of(32, Distance.DOT)), soon);
    return new CollectionConfig(
        plain.params(),
        new HnswConfig(null, null, null, threads, null, null, null, null, null, null)
            .over(EngineHarness.CHEAP_GRAPH)
            .over(HnswConfig.DEFAULTS),
        soon,
        plain.wal(),
        null,
        null,
        null,
        null);
  }

  private static UpdateOperation points() {
    var random = new Random(7);
    var points = new ArrayList<Point>();
    for (int id = 0; id < POINTS; id++) {
      var vector = new float[32];
      for (int i = 0; i < vector.length; i++) {
        vector[i] = (float) random.nextGaussian();
      }
      points.add(point(id, vector));
    }
    return new UpdateOperation.Upsert(points);
  }

  private EngineHarness filled() {
    var rig = new EngineHarness(folder.resolve("shard"), config(0), disk, 1 << 20);
    rig.apply(points());
    // The payload index file is written just before the graph build starts.
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of("k"), FieldSchema.of(FieldSchema.FieldType.KEYWORD)));
    rig.flush();
    return rig;
  }

  private static boolean isNamed(Path file, String name) {
    return file.getFileName() != null && file.getFileName().toString().startsWith(name);
  }

  private static void buildsAgain(EngineHarness rig) {
    assertThat(rig.all()).hasSize(POINTS);
    assertThat(rig.engine().info().status()).isEqualTo(Status.YELLOW);
    rig.runBackground();
    assertThat(rig.engine().info().indexedVectors()).isEqualTo(POINTS);
    assertThat(rig.engine().info().status()).isEqualTo(Status.GREEN);
    assertThat(rig.all()).hasSize(POINTS);
  }

  @Test
  void aShardThatIsClosedWaitsForNoGraph() throws InterruptedException {
    var rig = filled();
    var closing = new Thread(rig::close, "closing");
    var graphs = new AtomicInteger();
    disk.onCreate(file -> {
      if (isNamed(file, SegmentFiles.IDS)) {
        closing.start();
        while (closing.getState() != Thread.State.WAITING) {
          Thread.onSpinWait();
        }
      } else if (isNamed(file, "graph")) {
        graphs.incrementAndGet();
      }
    });

    rig.runBackground();

    closing.join();
    disk.onCreate(_ -> {});
    assertThat(graphs).as("graphs that were written").hasValue(0);
    rig.reopen();
    assertThat(LocalDisk.INSTANCE.list(folder.resolve("shard")).stream())
        .filteredOn(SegmentFiles::isSegment)
        .hasSize(1);
    buildsAgain(rig);
    rig.close();
  }

  @Test
  void aProcessThatDiesLosesTheWorkAndNothingElse() {
    var killed = folder.resolve("killed");
    try (var rig = filled()) {
      disk.beforeForce(file -> {
        if (isNamed(file, "graph")) {
          Folders.copy(folder.resolve("shard"), killed);
        }
      });
      rig.runBackground();
    }
    assertThat(LocalDisk.INSTANCE.list(killed).stream().filter(SegmentFiles::isSegment))
        .as("old and new ones")
        .hasSize(3);
    try (var rig = new EngineHarness(killed, config(0), LocalDisk.INSTANCE, 1 << 20)) {
      assertThat(LocalDisk.INSTANCE.list(killed).stream().filter(SegmentFiles::isSegment))
          .hasSize(1);
      buildsAgain(rig);
    }
  }

  private static EngineSettings settings(
      Queue<Runnable> background, BooleanSupplier holdsRewrites) {
    return new EngineSettings(
        LocalDisk.INSTANCE,
        Runnable::run,
        1,
        Runnable::run,
        background::add,
        background::add,
        4,
        4096,
        1 << 20,
        InstantSource.fixed(EngineHarness.NOW),
        holdsRewrites,
        MemoryBudget.unlimited(),
        PageCache.unlimited(Runnable::run),
        UUID::randomUUID,
        _ -> {});
  }

  @Test
  void aRewriteThatIsHeldLetsWritesPassAndGoesOnAfterwards() throws InterruptedException {
    Queue<Runnable> background = new ConcurrentLinkedQueue<>();
    var held = new AtomicBoolean(true);
    try (var shard =
        SegmentedShard.open(folder.resolve("held"), config(1), settings(background, held::get))) {
      shard.apply(1, EngineHarness.stamp(1), points());
      var rewrite = Thread.ofPlatform().start(background.remove());
      while (rewrite.isAlive() && rewrite.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }

      shard.apply(
          2,
          EngineHarness.stamp(2),
          new UpdateOperation.Upsert(List.of(point(POINTS, new float[32]))));
      assertThat(shard.info().indexedVectors()).isZero();

      held.set(false);
      rewrite.join();
      assertThat(shard.info().indexedVectors()).isEqualTo(POINTS + 1);
    }
  }

  /** Returns the number of additional threads that a graph build requests per parallel step. */
  private int helpers(long threads) {
    Queue<Runnable> background = new ArrayDeque<>();
    var settings = settings(background, () -> false);
    try (var shard =
        SegmentedShard.open(folder.resolve("threads-" + threads), config(threads), settings)) {
      shard.apply(1, EngineHarness.stamp(1), points());
      background.remove().run();
      return background.size();
    }
  }

  @Test
  void aGraphIsBuiltOnNoMoreThreadsThanAreAllowed() {
    int all = helpers(0);
    assertThat(helpers(1)).isZero();
    assertThat(helpers(2)).isBetween(1, all / 2);
    assertThat(helpers(50)).isEqualTo(all);
  }
}
