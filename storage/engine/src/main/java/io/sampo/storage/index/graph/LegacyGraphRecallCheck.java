package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.PreQuantizationVectorTransform;
import io.sampo.storage.quantization.QuantizationTrainingSample;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.VectorRows;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Detects whether a graph built by a release up to {@code efaf6ca} has poor recall. Those releases
 * neither centered vectors before quantizing nor removed duplicates. That is harmless for typical
 * embeddings. This check samples the entry points to detect data for which it lowers recall.
 */
final class LegacyGraphRecallCheck {
  /** Number of rows sampled. */
  private static final int SAMPLE = 128;

  /**
   * Number of rows, and of neighbors per row, that are sampled to detect tight clusters. Quantized
   * scores cannot rank the vectors within such a cluster.
   */
  private static final int ROWS = 32;

  private static final int LINKS = 4;

  /**
   * A row is in a tight cluster if its neighbor is this many times closer to it than the centroid
   * is. Quantized scores are too coarse to rank such rows.
   */
  private static final double CROWDED = 5;

  /**
   * An old dot-product graph has poor recall if its longest vector exceeds the median length by
   * more than this factor.
   */
  private static final double MAX_LENGTH_RATIO = 1.5;

  private LegacyGraphRecallCheck() {}

  /** Estimates the length of the longest vector, which older graph files do not record. */
  static float maxLength(VectorRows rows, AdjacencyLists entries) {
    return switch (rows.distance()) {
      case COSINE -> 1;
      case DOT -> EntryPoints.sample(rows, sampled(entries)).maxLength();
      case EUCLID, MANHATTAN -> 0;
    };
  }

  /** Returns true if an older release's graph has good recall on its data and needs no rebuild. */
  static boolean isReliable(Graph graph) {
    var rows = graph.rows();
    if (rows.distance() == Distance.MANHATTAN) {
      // Older releases quantized the entry points for the dot product instead of this metric.
      return false;
    }
    var sampled = sampled(graph.entries());
    var sample = EntryPoints.sample(rows, sampled);
    var fitting =
        PreQuantizationVectorTransform.fitting(rows.distance(), sample, graph.space().maxLength());
    boolean hasOutliers =
        sample.radius(graph.space().centroid()) > 2 * sample.radius(fitting.centroid());
    boolean hasUnequalLengths =
        graph.space().maxLength() > MAX_LENGTH_RATIO * sample.radius(new float[rows.dimension()]);
    boolean hasCopies =
        DuplicateVectorMap.find(rows, List.of(EntryPoints.rows(graph.entries())), _ -> false)
                .count()
            > 1;
    return !(fitting.isCentred()
        || hasOutliers
        || hasUnequalLengths
        || hasCopies
        || hasCrowdedRows(graph, sampled));
  }

  private static int[] sampled(AdjacencyLists entries) {
    return Arrays.stream(EntryPoints.rows(entries)).limit(SAMPLE).toArray();
  }

  private static boolean hasCrowdedRows(Graph graph, int[] sampled) {
    return graph.links().areCoded()
        && Arrays.stream(sampled).limit(ROWS).filter(row -> isCrowded(graph, row)).count()
            > ROWS / 8;
  }

  private static boolean isCrowded(Graph graph, int row) {
    var vector = graph.rows().get(row);
    double limit = QuantizationTrainingSample.distance(vector, graph.space().centroid()) / CROWDED;
    return IntStream.range(0, LINKS)
        .map(place -> graph.links().get(row, place))
        .anyMatch(linked ->
            linked != AdjacencyLists.FREE
                && QuantizationTrainingSample.distance(vector, graph.rows().get(linked)) < limit);
  }
}
