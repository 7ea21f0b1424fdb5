package io.sampo.storage.index.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.search.Drift;
import io.sampo.storage.search.RecallHarness;
import io.sampo.storage.search.VectorDistribution;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.shard.VectorRepair;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks of new graphs, and of those that earlier releases have built. */
class GraphCheckTest {
  private static final int DIMENSION = 16;
  private static final int EARLY = 2_000;
  private static final int POINTS = 2_200;
  private static final VectorParams PLAIN = VectorParams.of(DIMENSION, Distance.EUCLID);
  private static final VectorParams FEW_LINKS =
      new VectorParams(
          DIMENSION,
          Distance.EUCLID,
          new HnswConfig(2L, 8L, null, null, null, null, null, null, null, null),
          null,
          null,
          null,
          null,
          false);

  /** The offset of the centroid in a graph's file. */
  private static final int CENTROID_AT = 64;

  @TempDir Path folder;

  private RecallHarness indexed(VectorParams params, List<float[][]> values) {
    var rig = new RecallHarness(folder, params, values, POINTS);
    rig.fill();
    rig.index(null);
    return rig;
  }

  private static List<float[][]> ordinary() {
    return RecallHarness.draw(VectorDistribution.ORDINARY, PLAIN, POINTS, 20);
  }

  private static GraphIndex graph(RecallHarness rig) {
    return Objects.requireNonNull(rig.segment().segment().vectors(0).graph());
  }

  private static IndexCheck check(RecallHarness rig) {
    return rig.engine().engine().info().indexCheck();
  }

  /** Reopens the shard without the result of its check, and with a change to its graph's file. */
  private void reopenAsOfEarlierRelease(RecallHarness rig, BiConsumer<Graph, MemorySegment> change)
      throws IOException {
    rig.engine().flush();
    var graph = graph(rig);
    var bytes = graph.file().whole().toArray(ValueLayout.JAVA_BYTE);
    change.accept(graph.graph(), MemorySegment.ofArray(bytes));
    var path = folder.resolve(Manifest.NAME);
    var manifest = ManifestCodec.decode(path, Files.readAllBytes(path));
    var old = manifest.segments().getFirst();
    var extents = new HashMap<>(old.files().extents());
    Files.delete(graph.file().path());
    try (var file = AppendFile.create(LocalDisk.INSTANCE, graph.file().path(), GraphFile.CHUNK)) {
      file.append(ByteBuffer.wrap(bytes));
      file.seal();
      extents.put(String.valueOf(file.path().getFileName()), file.extent().withId(new UUID(1, 1)));
    }
    var entry =
        new Manifest.SegmentEntry(
            old.number(),
            true,
            old.sorted(),
            old.vectors(),
            new SegmentFiles(extents),
            old.counts(),
            false,
            null);
    Files.write(path, ManifestCodec.encode(manifest.replacing(old.number(), entry)));
    rig.engine().reopen();
  }

  @Test
  void aSmallMKeepsItsGraphAndIsCheckedOnce() throws IOException {
    try (var rig = indexed(FEW_LINKS, ordinary())) {
      assertThat(check(rig).recall()).isLessThan(0.9);
      assertThat(check(rig).rebuilt()).isZero();
      reopenAsOfEarlierRelease(rig, (_, _) -> {});
      var graph = graph(rig);
      assertThat(check(rig)).isEqualTo(IndexCheck.NONE);

      rig.index(null);
      var result = check(rig);

      assertThat(graph(rig)).isSameAs(graph);
      assertThat(result.expected()).isPositive();
      rig.engine().reopen();
      assertThat(check(rig)).isEqualTo(result);
    }
  }

  @Test
  void anEarlierGraphThatHidesATopicIsRebuilt() throws IOException {
    try (var rig = indexed(PLAIN, Drift.NEW_TOPIC.draw(DIMENSION, EARLY, POINTS - EARLY, 20))) {
      long linksAt = graph(rig).file().offsetOf(graph(rig).graph().links().memory());
      reopenAsOfEarlierRelease(
          rig,
          (graph, file) -> {
            var links = new AdjacencyLists(file.asSlice(linksAt), graph.links().places(), 0, 0);
            for (int row = EARLY; row < POINTS; row++) {
              for (int place = 0; place < links.places(); place++) {
                links.set(row, place, place);
              }
            }
          });
      assertThat(rig.graphRecall(64, 1)).isLessThan(0.7);

      rig.index(null);

      assertThat(rig.graphRecall(64, 1)).isGreaterThan(0.98);
      assertThat(List.of(check(rig).rebuilt(), check(rig).failed())).containsExactly(1L, 0L);
    }
  }

  @Test
  void anEarlierGraphWithoutAFiniteCentroidIsBypassedReportedAndRebuilt() throws IOException {
    var values = ordinary();
    values.getFirst()[0][0] = Float.POSITIVE_INFINITY;
    try (var rig = indexed(PLAIN, values)) {
      reopenAsOfEarlierRelease(
          rig, (_, file) -> file.set(ValueLayout.JAVA_FLOAT_UNALIGNED, CENTROID_AT, Float.NaN));
      assertThat(graph(rig).isReliable()).isFalse();
      assertThat(rig.recall(SearchParams.DEFAULT.withHnswEf(1), 1)).isEqualTo(1);

      rig.index(null);

      var reports = new ArrayList<VectorRepair>();
      rig.engine().engine().onRepair(reports::add);
      assertThat(reports)
          .containsExactly(
              new VectorRepair("", VectorRepair.Outcome.NOT_FINITE, List.of(PointId.num(0))));
      assertThat(graph(rig).isReliable()).isTrue();
      assertThat(check(rig).rebuilt()).isOne();
      assertThat(rig.graphRecall(64, 1)).isGreaterThan(0.98);
    }
  }

  /** The early points lie on a line, where even few links find everything. */
  @Test
  void aMergeWhoseNewRowsAreFoundWorseIsBuiltOnceMore() {
    var values = ordinary();
    for (int id = 0; id < EARLY; id++) {
      values.set(id, new float[1][DIMENSION]);
      values.get(id)[0][0] = 10 + id;
    }
    try (var rig = new RecallHarness(folder, FEW_LINKS, values, POINTS)) {
      rig.fill(0, EARLY);
      rig.index(null);
      rig.fill(EARLY, POINTS);

      rig.consolidate();

      var result = check(rig);
      assertThat(List.of(result.rebuilt(), result.failed())).containsExactly(1L, 0L);
      double recall = rig.graphRecall(64, 1);
      rig.engine().flush();
      rig.engine().reopen();
      rig.index(null);
      assertThat(check(rig)).isEqualTo(result);
      assertThat(rig.graphRecall(64, 1)).isEqualTo(recall);
    }
  }

  @Test
  void aGraphThatIsWrittenAgainUnderItsNameIsTheSame() throws IOException {
    try (var rig = indexed(FEW_LINKS, ordinary())) {
      var graph = graph(rig);
      var bytes = Files.readAllBytes(graph.file().path());
      Files.delete(graph.file().path());

      graph.rewrite(LocalDisk.INSTANCE).file().close();

      assertThat(graph.file().path()).hasBinaryContent(bytes);
    }
  }

  @Test
  void aGraphWhoseSearchesReturnTooFewHitsFails() throws IOException {
    try (var rig = indexed(FEW_LINKS, ordinary())) {
      reopenAsOfEarlierRelease(
          rig, (_, file) -> file.set(ValueLayout.JAVA_FLOAT_UNALIGNED, CENTROID_AT, Float.NaN));
      var rows = List.of(IntStream.range(0, POINTS).toArray());
      var alone = new GraphBuildParallelLoop(Runnable::run, 1, () -> false);

      assertThat(new GraphCheck(graph(rig), rows, _ -> true, alone).result().failed()).isOne();
    }
  }
}
