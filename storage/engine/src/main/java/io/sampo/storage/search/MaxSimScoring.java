package io.sampo.storage.search;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.quantization.QuantizedQuery;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.segment.MultivectorFieldStorage;
import io.sampo.storage.segment.RowScorer;
import io.sampo.storage.segment.scoring.SearchCostModel;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Scores a segment's multivectors against one query, by their original or their quantized vectors.
 *
 * @param scorers supplies a scorer to each thread
 * @param memory returns the bytes that scoring a row reads
 */
record MaxSimScoring(
    Supplier<RowScorer> scorers,
    IntFunction<MemorySegment> memory,
    long nanosPerRow,
    long bytesPerRow) {
  /** Maximum heap bytes that a quantized query uses per dimension, counting padding dimensions. */
  private static final long QUERY_BYTES_PER_DIMENSION = 8;

  static MaxSimScoring exact(NearestQuery query, MultivectorFieldStorage vectors) {
    return new MaxSimScoring(
        () -> vectors.scorer(query.vector()),
        vectors::memory,
        vectors.rowScoringNanos(query.vector()),
        vectors.averageBytes());
  }

  static MaxSimScoring quantized(
      NearestQuery query, MultivectorFieldStorage vectors, QuantizedRows rows) {
    var parts = quantize(query, rows);
    RowScorer scorer = row -> maxSim(parts, vectors.first(row), vectors.first(row + 1));
    long vectorsPerRow =
        vectors.averageBytes() / query.field().encoding().bytes(query.field().size());
    return new MaxSimScoring(
        () -> scorer,
        row -> {
          long start = rows.offset(vectors.first(row));
          return rows.memory().asSlice(start, rows.offset(vectors.first(row + 1)) - start);
        },
        SearchCostModel.rows(parts.length * vectorsPerRow, rows.strideBytes(), true),
        vectorsPerRow * rows.strideBytes());
  }

  private static QuantizedQuery[] quantize(NearestQuery query, QuantizedRows rows) {
    var multi = (VectorValue.Multi) query.vector();
    query.deadline().memory().grow(QUERY_BYTES_PER_DIMENSION * multi.rows() * rows.space().size());
    var parts = new QuantizedQuery[multi.rows()];
    for (int i = 0; i < parts.length; i++) {
      query.deadline().check();
      int from = i * multi.dimension();
      parts[i] =
          new QuantizedQuery(
              rows, Arrays.copyOfRange(multi.flat(), from, from + multi.dimension()));
    }
    return parts;
  }

  private static float maxSim(QuantizedQuery[] parts, int first, int end) {
    float sum = 0;
    for (var part : parts) {
      float best = Float.NEGATIVE_INFINITY;
      for (int vector = first; vector < end; vector++) {
        best = Math.max(best, part.score(vector));
      }
      sum += best;
    }
    return sum;
  }
}
