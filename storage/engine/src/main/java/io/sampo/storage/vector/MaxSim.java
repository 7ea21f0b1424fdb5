package io.sampo.storage.vector;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The MaxSim score of a multivector query: the sum, over query vectors, of the best similarity to
 * any of the point's vectors (ColBERT, Khattab and Zaharia 2020, §3.3). Not thread-safe.
 */
public final class MaxSim {

  private final DistanceKernels kernels;
  private final Distance distance;
  private final float[][] query;
  private final long strideBytes;
  private final float[] scores;
  private final float[] best;
  private final @Nullable MaxSimMatrix matrix;

  /** Prepares a query against stored vectors in the given encoding. */
  public MaxSim(Distance distance, DenseVectorEncoding encoding, VectorValue.Multi query) {
    kernels = encoding.kernels();
    this.distance = distance;
    matrix =
        MaxSimMatrix.suits(distance, query) ? new MaxSimMatrix(distance, encoding, query) : null;
    this.query = new float[matrix == null ? query.rows() : 0][];
    int dimension = query.dimension();
    for (int row = 0; row < this.query.length; row++) {
      this.query[row] = Arrays.copyOfRange(query.flat(), row * dimension, (row + 1) * dimension);
    }
    strideBytes = encoding.bytes(dimension);
    scores = new float[query.rows()];
    best = new float[matrix == null ? query.rows() : MaxSimMatrix.columns(query)];
  }

  /** Returns the cost of a score, in scans of the point's vectors for a single query vector. */
  public static int countScans(Distance distance, VectorValue.Multi query) {
    return MaxSimMatrix.suits(distance, query) ? MaxSimMatrix.countScans(query) : query.rows();
  }

  /** Returns the MaxSim score of a point whose vectors are contiguous and off heap. */
  public float score(MemorySegment rows) {
    Arrays.fill(best, Float.NEGATIVE_INFINITY);
    if (matrix != null) {
      matrix.raise(rows, best);
    } else {
      raiseRowByRow(rows);
    }
    float sum = 0;
    for (int i = 0; i < scores.length; i++) {
      sum += best[i];
    }
    return sum;
  }

  private void raiseRowByRow(MemorySegment rows) {
    for (long at = 0; at < rows.byteSize(); at += strideBytes) {
      kernels.scoreAll(distance, query, rows, at, scores);
      for (int i = 0; i < best.length; i++) {
        best[i] = Math.max(best[i], scores[i]);
      }
    }
  }
}
