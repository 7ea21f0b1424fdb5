package io.sampo.bench;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.index.graph.SegmentMergeInputGraph;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.vector.VectorRows;
import io.sampo.truth.DataSet;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the cost of searches over quantized vectors with Qdrant's engine, both with rescoring.
 */
final class QuantizationBench {
  /**
   * A quantization method.
   *
   * @param oversampling candidates per hit that are rescored with the original vectors
   */
  private record Kind(String name, int bits, int oversampling) {}

  private static final List<Kind> KINDS = List.of(new Kind("int8", 8, 1), new Kind("binary", 1, 4));

  private QuantizationBench() {}

  static void run(DataSet data, Path folder) throws IOException {
    var engines = new InProcessComparison(data, folder);
    try (var arena = Arena.ofShared()) {
      var rows = engines.rows(arena);
      var inline =
          InProcessComparison.build(
              () -> build(folder, rows, new GraphSettings(16, 100, true), null));
      var beside = engines.curve(inline.seconds(), (query, ef) -> find(inline.index(), query, ef));
      GraphIndex last = null;
      for (var kind : KINDS) {
        var rival = engines.rival("reference-" + kind.name());
        print("reference " + kind.name(), rival, Optional.empty());
        var known = last;
        var settings = new GraphSettings(16, 100, false, kind.bits());
        var built = InProcessComparison.build(() -> build(folder, rows, settings, known));
        last = built.index();
        var sampo =
            engines.curve(
                built.seconds(), (query, ef) -> find(built.index(), rows, kind, query, ef));
        print("sampo " + kind.name(), sampo, Optional.of(rival));
        print("  with inline_storage", beside, Optional.of(rival));
      }
    }
  }

  private static void print(String name, RecallCurve curve, Optional<RecallCurve> rival) {
    InProcessComparison.print(name, curve, rival);
    System.out.printf(
        "%-20s at ef %d: recall %.3f, %.3f ms%n",
        "",
        InProcessComparison.WIDTH,
        curve.at(InProcessComparison.WIDTH).recall(),
        curve.at(InProcessComparison.WIDTH).millis());
  }

  /** Builds a graph index, reusing the links of {@code known} if it is given. */
  private static GraphIndex build(
      Path folder, VectorRows rows, GraphSettings settings, @Nullable GraphIndex known) {
    var all = IntStream.range(0, rows.count()).toArray();
    return GraphIndex.build(
        LocalDisk.INSTANCE,
        folder.resolve("graph" + settings.bits()),
        rows,
        all,
        List.of(all),
        settings,
        Optional.ofNullable(known)
            .map(graph -> new SegmentMergeInputGraph(graph, rows.count(), row -> row)),
        new GraphBuildParallelLoop(Runnable::run, 1, () -> false));
  }

  /** Searches using the quantized codes stored next to the links, for any quantization method. */
  private static int[] find(GraphIndex index, float[] query, int ef) {
    var ids = new ArrayList<Integer>(InProcessComparison.LIMIT);
    index.search(
        query, ef, GraphSearchFilter.ALL, InProcessComparison.LIMIT, (row, _) -> ids.add(row));
    return ids.stream().mapToInt(Integer::intValue).toArray();
  }

  private record Hit(int row, float score) {}

  private static int[] find(GraphIndex index, VectorRows rows, Kind kind, float[] query, int ef) {
    int wanted = InProcessComparison.LIMIT * kind.oversampling();
    var hits = new ArrayList<Hit>(wanted);
    index.estimate(
        query,
        ef,
        GraphSearchFilter.ALL,
        wanted,
        (row, _) -> hits.add(new Hit(row, rows.score(query, row))));
    hits.sort(Comparator.comparingDouble(Hit::score).reversed());
    return hits.stream().limit(InProcessComparison.LIMIT).mapToInt(Hit::row).toArray();
  }
}
