package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CodeSpace;
import io.sampo.storage.quantization.VectorSample;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.VectorRows;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks the graphs of releases up to {@code efaf6ca}. These fitted no {@link CodeSpace}, linked
 * copies, and trusted codes everywhere. That works for typical embeddings, whose graphs stay in
 * use. A sample of the entry rows shows whether a graph has other data.
 */
final class LegacyGraphs {
  /** Rows that are read when a graph is opened. */
  private static final int SAMPLE = 128;

  /** Rows whose links are checked, and the links of each. */
  private static final int ROWS = 32;

  private static final int LINKS = 4;

  /** A row is crowded if a link is this many times shorter than its distance from the middle. */
  private static final double CROWDED = 5;

  /** For dot products: the longest vector, as a multiple of the median length. */
  private static final double MAX_LENGTH_RATIO = 1.5;

  private LegacyGraphs() {}

  /** Estimates the length of the longest vector, which these files do not record. */
  static float maxLength(VectorRows rows, Links entries) {
    return rows.distance().largerIsBetter()
        ? Entries.sample(rows, sampled(entries)).maxLength()
        : 0;
  }

  /** Whether the graph's links and codes find the nearest rows. */
  static boolean isReliable(Graph graph) {
    var rows = graph.rows();
    if (rows.distance() == Distance.MANHATTAN) {
      return false; // its entries have codes for the dot product
    }
    var sampled = sampled(graph.entries());
    var sample = Entries.sample(rows, sampled);
    var fitting = CodeSpace.fitting(rows.distance(), sample, graph.space().maxLength());
    boolean hasOutliers =
        sample.radius(graph.space().middle()) > 2 * sample.radius(fitting.middle());
    boolean hasUnequalLengths =
        graph.space().maxLength() > MAX_LENGTH_RATIO * sample.radius(new float[rows.dimension()]);
    boolean hasCopies =
        Copies.find(rows, List.of(Entries.rows(graph.entries())), _ -> false).count() > 1;
    return !(fitting.isCentred()
        || hasOutliers
        || hasUnequalLengths
        || hasCopies
        || hasCrowdedRows(graph, sampled));
  }

  private static int[] sampled(Links entries) {
    return Arrays.stream(Entries.rows(entries)).limit(SAMPLE).toArray();
  }

  private static boolean hasCrowdedRows(Graph graph, int[] sampled) {
    return graph.links().areCoded()
        && Arrays.stream(sampled).limit(ROWS).filter(row -> isCrowded(graph, row)).count()
            > ROWS / 8;
  }

  private static boolean isCrowded(Graph graph, int row) {
    var vector = graph.rows().get(row);
    double limit = VectorSample.distance(vector, graph.space().middle()) / CROWDED;
    return IntStream.range(0, LINKS)
        .map(place -> graph.links().get(row, place))
        .anyMatch(
            linked ->
                linked != Links.FREE
                    && VectorSample.distance(vector, graph.rows().get(linked)) < limit);
  }
}
