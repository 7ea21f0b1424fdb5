package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedKernels;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.vector.VectorRows;
import java.util.Arrays;

/** Selects the entry points at which a graph search starts. */
final class EntryPointSelector {
  /**
   * Maximum number of entry points that a search starts from. Several are used because the one with
   * the best estimated score may not lead to the true nearest row.
   */
  private static final int ROWS = 16;

  private EntryPointSelector() {}

  /**
   * Seeds the candidate list {@code beam}, of capacity {@code most}, with the best entry points.
   *
   * @param query {@code vector}, prepared for scoring against binary-quantized vectors
   */
  static void choose(
      Graph graph,
      float[] vector,
      BinaryQuantizedQuery query,
      GraphSearchFilter scope,
      int most,
      BeamCandidateList beam) {
    var first = scope.first();
    if (first == null) {
      choose(graph, query, most, beam);
    } else {
      beam.reset(Math.min(most, ROWS));
      offer(graph.rows(), vector, first, beam);
      beam.resize(most);
    }
    if (scope.hints().length > 0) {
      var linked = Arrays.stream(scope.hints()).filter(graph.links()::hasAny).toArray();
      offer(graph.rows(), vector, linked, beam);
    }
  }

  /**
   * Fills the candidate list with the graph's entry points that are closest to the query, as
   * estimated from their binary-quantized vectors.
   */
  static void choose(Graph graph, BinaryQuantizedQuery query, int most, BeamCandidateList beam) {
    var codes = BinaryQuantizedKernels.forEstimates();
    var entries = graph.entries();
    float middle = query.centroidSimilarity();
    beam.reset(Math.min(most, ROWS));
    for (int block = 0; block < graph.entryBlocks(); block++) {
      long at = entries.offset(block);
      int above =
          codes.estimate(query, entries.memory(), AdjacencyLists.codes(at), middle, beam.floor());
      for (int left = above; left != 0; left &= left - 1) {
        int place = Integer.numberOfTrailingZeros(left);
        int row = entries.at(at, place);
        if (row != AdjacencyLists.FREE) {
          beam.offer(BeamCandidateList.entry(query.estimates()[place], row));
        }
      }
    }
    beam.resize(most);
  }

  private static void offer(VectorRows rows, float[] vector, int[] first, BeamCandidateList beam) {
    var scores = new float[first.length];
    rows.scores(vector, first, first.length, scores);
    for (int i = 0; i < first.length; i++) {
      if (Float.isFinite(scores[i])) {
        beam.offer(BeamCandidateList.entry(scores[i], first[i]));
      }
    }
  }
}
