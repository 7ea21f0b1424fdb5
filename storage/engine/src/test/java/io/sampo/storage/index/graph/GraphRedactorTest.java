package io.sampo.storage.index.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GraphRedactorTest {
  private static final Disk DISK = LocalDisk.INSTANCE;
  private static final int ROWS = 600;
  private static final int DIMENSION = 64;
  private static final int DUPLICATES = 40;
  private static final GraphBuildParallelLoop WORKERS =
      new GraphBuildParallelLoop(Runnable::run, 1, () -> false);

  @TempDir Path folder;

  /**
   * Each section must equal what an encoder writes that has never seen the dead rows' vectors. The
   * first rows have duplicates, of which either, both or none may be dead.
   */
  @ParameterizedTest
  @CsvSource({"EUCLID,false,0,0.2", "DOT,true,0,0.2", "EUCLID,false,8,0.9", "COSINE,true,2,0.5"})
  void noCodeOfADeadRowRemains(Distance distance, boolean coded, int bits, double deadShare) {
    var random = new SplittableRandom(bits);
    var values = new float[ROWS * DIMENSION];
    for (int i = 0; i < values.length; i++) {
      values[i] = (float) random.nextGaussian() / 8;
    }
    System.arraycopy(values, 0, values, DUPLICATES * DIMENSION, DUPLICATES * DIMENSION);
    var rows = rows(values, distance);
    var all = IntStream.range(0, ROWS).toArray();
    var settings = new GraphSettings(8, 32, coded, bits, 0, false);
    var index =
        GraphIndex.build(
            DISK,
            folder.resolve("graph"),
            rows,
            all,
            List.of(all),
            settings,
            Optional.empty(),
            WORKERS);
    var live = Arrays.stream(all).filter(_ -> random.nextDouble() >= deadShare).toArray();
    var standIns = new int[ROWS];
    Arrays.fill(standIns, GraphRedactor.NONE);
    Arrays.stream(live).forEach(row -> standIns[row] = row);

    GraphRedactor.chooseStandIns(List.of(index), standIns);
    Arrays.setAll(standIns, row -> standIns[row] == GraphRedactor.NONE ? live[0] : standIns[row]);
    var replaced = new float[values.length];
    for (int row : all) {
      System.arraycopy(values, standIns[row] * DIMENSION, replaced, row * DIMENSION, DIMENSION);
    }
    try (var file = AppendFile.create(DISK, folder.resolve("copy"), GraphFile.CHUNK);
        var workspace = GraphBuildMemoryAllocator.beside(DISK, folder.resolve("expected"))) {
      GraphRedactor.write(index, standIns, DISK, file);
      file.seal();
      var copy = new GraphIndex(GraphFile.read(file, rows(replaced, distance)));

      assertThat(live).contains(standIns);
      var expected = encodeAgain(copy, workspace);
      assertThat(file.whole().mismatch(expected.whole())).isEqualTo(-1);
      assertThat(Arrays.stream(live).filter(row -> finds(copy, row, standIns)).count())
          .isGreaterThanOrEqualTo(
              Arrays.stream(live).filter(row -> finds(index, row, standIns)).count() - 2);
      expected.close();
    }
    index.file().close();
  }

  private static VectorRows rows(float[] values, Distance distance) {
    var memory = Arena.ofAuto().allocateFrom(ValueLayout.JAVA_FLOAT, values);
    return new VectorRows(memory, DIMENSION, distance);
  }

  private static boolean finds(GraphIndex index, int row, int[] standIns) {
    var hits = new ArrayList<Integer>();
    var filter = GraphSearchFilter.of(other -> standIns[other] == other);
    var _ = index.search(index.graph().rows().get(row), 32, filter, 5, (hit, _) -> hits.add(hit));
    return hits.contains(row);
  }

  /** Writes a graph with the same links and entry points, and all codes from its vectors. */
  private AppendFile encodeAgain(GraphIndex index, GraphBuildMemoryAllocator workspace) {
    var graph = index.graph();
    int places = index.settings().places();
    var links =
        new AdjacencyLists(
            workspace.allocate(ROWS * AdjacencyLists.linkBytes(places, 0)), places, 0, 0);
    var slots = new int[links.capacity()];
    for (int row = 0; row < ROWS; row++) {
      graph.links().read(row, slots);
      links.write(row, slots);
    }
    var old = graph.entries();
    var entries =
        new AdjacencyLists(
            workspace.allocate(old.memory().byteSize()), old.places(), old.size(), 0);
    var stored = graph.codes();
    var codes =
        stored == null
            ? null
            : QuantizedRows.withErrorBounds(
                workspace.allocate(stored.memory().byteSize()), graph.space(), stored.bits());
    if (codes != null) {
      WORKERS.forEachVector(graph.rows(), 0, ROWS, () -> new QuantizedRows.Writer(codes)::put);
    }
    var fresh = new Graph(graph.rows(), links, entries, graph.space(), graph.copies(), codes);
    EntryPoints.write(fresh, EntryPoints.rows(old));
    var sections = new GraphFileSectionEncoder(fresh, index.settings(), WORKERS, workspace);
    return GraphFile.write(
        DISK, folder.resolve("expected"), fresh, sections, index.settings(), index.linked());
  }
}
