package io.sampo.truth;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.CosineNormalizer;
import io.sampo.storage.vector.SimilarityToScoreConverter;
import io.sampo.storage.vector.VectorRows;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures HNSW recall against brute force on a subset of real data, at default settings, for every
 * metric and filter type.
 */
@Tag("long")
class SubsetRecallTest {
  private static final Path DATA = Path.of("src/test/resources/wordnet").toAbsolutePath();
  private static final int LIMIT = 10;
  private static final double MIN_RECALL = 0.98;

  /** Score tolerance for rounding errors; the ground truth has six decimals. */
  private static final double ROUNDING = 1e-5;

  @TempDir Path folder;

  @Test
  void graphsFindNearlyAllForEveryMetricAndFilter() throws IOException {
    var data = DataSet.read(DATA);
    try (var arena = Arena.ofConfined()) {
      var graphs = new HashMap<Metric, GraphIndex>();
      for (var metric : Metric.values()) {
        graphs.put(metric, graph(data, Distance.valueOf(metric.name()), arena));
      }
      Map<String, int[]> found = new HashMap<>();
      for (var request : new GroundTruthQueries(data, 20).all()) {
        var counts = found.computeIfAbsent(request.group(), _ -> new int[2]);
        int wanted = Math.min(LIMIT, request.scores().length);
        counts[0] += wanted == 0 ? 0 : right(graphs, data, request, wanted);
        counts[1] += wanted;
      }
      assertThat(found).hasSizeGreaterThan(10);
      found.forEach((group, counts) ->
          assertThat(counts[0])
              .as("of %d the nearest of %s", counts[1], group)
              .isGreaterThanOrEqualTo((int) (MIN_RECALL * counts[1])));
    }
  }

  private static int right(
      Map<Metric, GraphIndex> graphs, DataSet data, GroundTruthQuery request, int wanted) {
    var distance = Distance.valueOf(request.metric().name());
    var query =
        distance == Distance.COSINE
            ? CosineNormalizer.normalised(request.vector())
            : request.vector();
    IntPredicate accepted =
        row -> request.filter().map(one -> Filters.matches(one, data.payload(row))).orElse(true);
    double last = request.scores()[wanted - 1];
    var right = new int[1];
    Objects.requireNonNull(graphs.get(request.metric()))
        .search(
            query,
            100,
            GraphSearchFilter.of(accepted),
            wanted,
            (_, score) -> {
              double gap = SimilarityToScoreConverter.displayed(distance, score) - last;
              right[0] += (distance.largerIsBetter() ? gap : -gap) > -ROUNDING ? 1 : 0;
            });
    return right[0];
  }

  private GraphIndex graph(DataSet data, Distance distance, Arena arena) {
    int columns = data.vectors().columns();
    var memory = arena.allocate((long) data.size() * columns * Float.BYTES, Float.BYTES);
    for (int row = 0; row < data.size(); row++) {
      var vector = data.vectors().row(row);
      var kept = distance == Distance.COSINE ? CosineNormalizer.normalised(vector) : vector;
      MemorySegment.copy(
          kept, 0, memory, ValueLayout.JAVA_FLOAT, (long) row * columns * Float.BYTES, columns);
    }
    var members = IntStream.range(0, data.size()).toArray();
    return GraphIndex.build(
        LocalDisk.INSTANCE,
        folder.resolve(distance.name()),
        new VectorRows(memory, columns, distance),
        members,
        List.of(members),
        new GraphSettings(16, 100, distance != Distance.MANHATTAN, 0, 0, false),
        Optional.empty(),
        new GraphBuildParallelLoop(Runnable::run, 1, () -> false));
  }
}
