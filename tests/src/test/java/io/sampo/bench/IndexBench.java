package io.sampo.bench;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.io.LocalDisk;
import io.sampo.truth.DataSet;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Compares the cost of the HNSW index with that of other engines. */
final class IndexBench {
  private static final List<String> RIVALS = List.of("hnswlib", "reference");

  private IndexBench() {}

  static void run(DataSet data, Path folder) throws IOException {
    var engines = new InProcessComparison(data, folder);
    RecallCurve sampo;
    try (var arena = Arena.ofShared()) {
      var rows = engines.rows(arena);
      var built =
          InProcessComparison.build(
              () ->
                  GraphIndex.build(
                      LocalDisk.INSTANCE,
                      folder.resolve("graph"),
                      rows,
                      IntStream.range(0, rows.count()).toArray(),
                      new GraphSettings(16, 100, true),
                      new GraphBuildParallelLoop(Runnable::run, 1, () -> false)));
      System.out.printf(
          "graph of %,d vectors: %,d MB beside %,d MB%n",
          rows.count(), built.index().file().lengthBytes() >> 20, rows.memory().byteSize() >> 20);
      sampo = engines.curve(built.seconds(), (query, ef) -> find(built.index(), query, ef));
    }
    InProcessComparison.print("sampo", sampo, Optional.empty());
    for (var name : RIVALS) {
      var rival = engines.rival(name);
      InProcessComparison.print(name, rival, Optional.empty());
      InProcessComparison.print("  sampo beside it", sampo, Optional.of(rival));
    }
  }

  private static int[] find(GraphIndex index, float[] query, int ef) {
    var ids = new int[InProcessComparison.LIMIT];
    var count = new int[1];
    index.search(query, ef, GraphSearchFilter.ALL, ids.length, (row, _) -> ids[count[0]++] = row);
    return ids;
  }
}
