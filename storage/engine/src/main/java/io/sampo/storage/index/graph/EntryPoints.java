package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedKernels;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.QuantizationTrainingSample;
import io.sampo.storage.vector.VectorRows;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Stores a graph's entry points with their binary-quantized vectors, and selects those at which a
 * search starts.
 */
final class EntryPoints {
  private static final int MAX_ENTRY_POINTS = 512;

  /**
   * Maximum number of entry points that a search starts from. Several are used because the one with
   * the best estimated score may not lead to the true nearest row.
   */
  private static final int MAX_STARTS = 16;

  private EntryPoints() {}

  /** Returns the number of 32-row blocks that hold the entry points of a graph of this size. */
  static int blocks(int rows) {
    return Math.ceilDiv(Math.min(MAX_ENTRY_POINTS, rows), BinaryQuantizedBlockEncoder.BLOCK);
  }

  /** Stores the given rows, up to 512, as the graph's entry points. Returns the number stored. */
  static int write(Graph graph, int[] first) {
    int count = Math.min(MAX_ENTRY_POINTS, first.length);
    var middle = graph.space().encodedCentroid();
    var rotated = new float[middle.length];
    var spare = new float[middle.length];
    var vector = new float[graph.rows().dimension()];
    var codes = new BinaryQuantizedBlockEncoder(graph.space());
    var entries = graph.entries();
    for (int block = 0; block < entries.count(); block++) {
      entries.clear(block);
    }
    for (int i = 0; i < count; i++) {
      int block = i / BinaryQuantizedBlockEncoder.BLOCK;
      int place = i % BinaryQuantizedBlockEncoder.BLOCK;
      entries.set(block, place, first[i]);
      graph.rows().read(first[i], vector);
      graph.space().apply(vector, rotated, spare);
      codes.put(
          entries.memory(), AdjacencyLists.codes(entries.offset(block)), place, middle, rotated);
    }
    return count;
  }

  /** Returns the rows of all entry points. */
  static int[] rows(AdjacencyLists entries) {
    return IntStream.range(0, entries.count() * BinaryQuantizedBlockEncoder.BLOCK)
        .map(i ->
            entries.get(
                i / BinaryQuantizedBlockEncoder.BLOCK, i % BinaryQuantizedBlockEncoder.BLOCK))
        .filter(row -> row != AdjacencyLists.FREE)
        .toArray();
  }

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
      beam.reset(Math.min(most, MAX_STARTS));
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
    beam.reset(Math.min(most, MAX_STARTS));
    for (int block = 0; block < entries.count(); block++) {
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

  /** Returns the vectors of the leading rows in {@code first}, up to the maximum sample size. */
  static QuantizationTrainingSample sample(VectorRows rows, int[] first) {
    return new QuantizationTrainingSample(
        Arrays.stream(first)
            .limit(QuantizationTrainingSample.size(rows.dimension()))
            .mapToObj(rows::get)
            .toList());
  }
}
