package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.optimizer.MergeTask.Reason;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.shard.OptimizerReport;
import io.sampo.storage.shard.OptimizerReport.Outcome;
import io.sampo.storage.shard.OptimizerReport.SegmentSize;
import io.sampo.storage.shard.OptimizerReport.Stage;
import io.sampo.storage.shard.OptimizerReport.Work;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the optimizer's status reports and its reaction to configuration changes. */
class OptimizerReportTest {
  private static final int POINTS = 1_000;
  private static final OptimizationThreads OFF = new OptimizationThreads.Fixed(0);
  private static final OptimizationThreads AUTO = new OptimizationThreads.Auto();

  @TempDir Path folder;

  private final ScriptedDisk disk = new ScriptedDisk();

  /** Returns a configuration whose indexing threshold is about a hundred vectors. */
  private static CollectionConfig config(@Nullable OptimizationThreads threads, long m) {
    var optimizers = new OptimizersConfig(null, null, null, null, null, 3L, null, threads, null);
    var plain =
        EngineHarness.config(VectorsConfig.unnamed(VectorParams.of(8, Distance.DOT)), optimizers);
    return new CollectionConfig(
        plain.params(),
        new HnswConfig(m, 20L, null, null, null, null, null, null, null, null)
            .over(HnswConfig.DEFAULTS),
        plain.optimizers(),
        plain.wal(),
        null,
        null,
        null,
        null);
  }

  private EngineHarness filled(CollectionConfig config) {
    var rig = new EngineHarness(folder, config, disk, 1 << 20);
    var random = new Random(5);
    var points = new ArrayList<Point>();
    for (int id = 0; id < POINTS; id++) {
      var vector = new float[8];
      for (int i = 0; i < vector.length; i++) {
        vector[i] = random.nextFloat() - 0.5f;
      }
      points.add(
          new Point(PointId.num(id), Map.of("", new VectorValue.Dense(vector)), Payload.EMPTY));
    }
    rig.apply(new UpdateOperation.Upsert(points));
    return rig;
  }

  private static Status status(EngineHarness rig) {
    return rig.engine().info().status();
  }

  private static OptimizerReport report(EngineHarness rig) {
    return rig.engine().stats().optimizer();
  }

  private static List<GraphSettings> graphs(EngineHarness rig) {
    var graphs = new ArrayList<GraphSettings>();
    for (var view : rig.engine().view().segments()) {
      var graph = view.segment().vectors(0).graph();
      if (graph != null) {
        graphs.add(graph.settings());
      }
    }
    return graphs;
  }

  @Test
  void pendingOptimizationsThatNeverStartedAreGrey() {
    try (var rig = filled(config(OFF, 16))) {
      assertThat(status(rig)).isEqualTo(Status.GREY);
      assertThat(rig.background()).isEmpty();

      rig.engine().configure(config(AUTO, 16));
      assertThat(status(rig)).isEqualTo(Status.YELLOW);
      rig.runBackground();
      assertThat(status(rig)).isEqualTo(Status.GREEN);

      rig.engine().configure(config(OFF, 4));
      assertThat(status(rig)).as("some have run since the start").isEqualTo(Status.YELLOW);
      assertThat(rig.background()).isEmpty();
    }
  }

  @Test
  void aRewriteIsQueuedThenRunsThenIsCompleted() {
    try (var rig = filled(config(null, 16))) {
      assertThat(report(rig).queued())
          .containsExactly(
              new OptimizerReport.Queued(Reason.INDEX, List.of(new SegmentSize(0, POINTS))));
      assertThat(report(rig).idle()).isEmpty();
      var seen = new ArrayList<OptimizerReport>();
      disk.beforeForce(_ -> seen.add(report(rig)));

      rig.runBackground();

      var during = seen.getFirst();
      assertThat(during.queued()).isEmpty();
      assertThat(during.idle()).extracting(SegmentSize::points).containsExactly(0L);
      assertThat(during.running())
          .singleElement()
          .satisfies(one -> {
            assertThat(one.reason()).isEqualTo(Reason.INDEX);
            assertThat(one.outcome()).isEqualTo(new Outcome.Running());
            assertThat(one.segments()).containsExactly(new SegmentSize(0, POINTS));
            assertThat(one.stages())
                .containsExactly(
                    new Stage(Work.COPY, EngineHarness.NOW, EngineHarness.NOW, POINTS, POINTS),
                    new Stage(Work.INDEX, EngineHarness.NOW, null, 0, 0));
          });
      var after = report(rig);
      assertThat(after.running()).isEmpty();
      assertThat(after.completed())
          .singleElement()
          .satisfies(one -> {
            assertThat(one.outcome()).isEqualTo(new Outcome.Done());
            assertThat(one.ended()).isEqualTo(EngineHarness.NOW);
            assertThat(after.idle()).contains(new SegmentSize(one.segment(), POINTS));
          });
    }
  }

  @Test
  void aGraphIsBuiltAnewWhenItsSettingsChangeAndGoesWithoutLinks() {
    try (var rig = filled(config(null, 16))) {
      rig.runBackground();
      assertThat(graphs(rig)).extracting(GraphSettings::m).containsExactly(16);

      rig.engine().configure(config(null, 5));
      assertThat(status(rig)).isEqualTo(Status.YELLOW);
      rig.runBackground();
      assertThat(graphs(rig)).extracting(GraphSettings::m).containsExactly(5);
      assertThat(report(rig).completed().getFirst().reason()).isEqualTo(Reason.SETTINGS);

      rig.engine().configure(config(null, 0));
      rig.runBackground();
      assertThat(graphs(rig)).isEmpty();
      assertThat(status(rig)).isEqualTo(Status.GREEN);
      assertThat(rig.all()).hasSize(POINTS);
    }
  }

  @Test
  void aRewriteEndsWhenItIsNoLongerWanted() {
    try (var rig = filled(config(null, 16))) {
      disk.beforeForce(_ -> {
        disk.beforeForce(_ -> {});
        rig.engine().configure(config(OFF, 16));
      });
      rig.runBackground();
      assertThat(graphs(rig)).isEmpty();
      assertThat(status(rig)).isEqualTo(Status.YELLOW);
      assertThat(report(rig).completed())
          .extracting(OptimizerReport.Optimization::outcome)
          .containsExactly(new Outcome.Cancelled("optimizations were turned off"));

      disk.beforeForce(_ -> {
        disk.beforeForce(_ -> {});
        rig.engine().configure(config(AUTO, 7));
      });
      rig.engine().configure(config(AUTO, 16));
      rig.runBackground();
      assertThat(graphs(rig)).extracting(GraphSettings::m).containsExactly(7);
      assertThat(report(rig).completed())
          .extracting(OptimizerReport.Optimization::outcome)
          .startsWith(
              new Outcome.Done(), new Outcome.Cancelled("the settings of the index have changed"));
      rig.flush();
      assertThat(LocalDisk.INSTANCE.list(folder).stream().filter(SegmentFiles::isSegment))
          .hasSize(rig.engine().view().segments().size());
    }
  }
}
