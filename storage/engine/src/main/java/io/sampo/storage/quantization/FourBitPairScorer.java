package io.sampo.storage.quantization;

import io.sampo.storage.vector.VectorRows;
import java.util.Arrays;

/**
 * Estimates the similarity of two rows from their 4-bit vectors alone. One row of each pair is
 * first unpacked into a reusable buffer, called a slot. Not thread-safe.
 *
 * <p>With residuals {@code a} and {@code b} from the centroid, the similarity is {@code a · b}
 * (twice that for Euclid) plus one {@linkplain #rowTerms term} for each row.
 */
public final class FourBitPairScorer {
  private final QuantizedRows rows;
  private final float[] rowTerms;
  private final int size;

  /** An all-ones query, whose dot product with a row is the sum of the row's quantized values. */
  private final short[] ones;

  private final short[][] queries;
  private final int[] excess;
  private final float[] scales;
  private final float[] terms;

  public FourBitPairScorer(QuantizedRows rows, float[] rowTerms, int slots) {
    this.rows = rows;
    this.rowTerms = rowTerms;
    size = rows.space().size();
    var plain = new short[size];
    Arrays.fill(plain, (short) 1);
    ones = new short[FourBitKernels.arrangedLength(size)];
    FourBitKernels.arrange(plain, ones);
    queries = new short[slots][ones.length];
    excess = new int[slots];
    scales = new float[slots];
    terms = new float[slots];
  }

  /**
   * Precomputes each row's similarity to the centroid, minus a constant. A similarity estimate for
   * two rows adds these values to the dot product of their quantized residuals.
   */
  public static float[] rowTerms(VectorRows vectors, PreQuantizationVectorTransform space) {
    double shared = space.isEuclid() ? 0 : space.middleSquared() / 2;
    var terms = new float[vectors.count()];
    for (int row = 0; row < terms.length; row++) {
      terms[row] = (float) (vectors.score(space.centroid(), row) - shared);
    }
    return terms;
  }

  /**
   * Unpacks a row's 4-bit vector into the buffer at index {@code slot}, to compare other rows with
   * it.
   */
  public void load(int slot, int row) {
    FourBitKernels.best().unpack(rows.memory(), levels(row), size, queries[slot]);
    excess[slot] =
        FourBitKernels.MAX_LEVEL * (2 * dot(ones, row) - FourBitKernels.MAX_LEVEL * size);
    // For Euclid, halve the scale. Both rows' scales include a factor of 2 that is needed only
    // once.
    scales[slot] = rows.space().isEuclid() ? scale(row) / 2 : scale(row);
    terms[slot] = rowTerms[row];
  }

  /** Estimates the similarity of a row to the vector that was loaded into buffer {@code slot}. */
  public float similarity(int slot, int row) {
    int product = 2 * dot(queries[slot], row) - excess[slot];
    return scales[slot] * product * scale(row) + (terms[slot] + rowTerms[row]);
  }

  /** Returns the standard error of the estimated similarity between this row and any nearby row. */
  public float standardError(int row) {
    float residual = rows.memory().get(QuantizedVectorEncoder.FLOAT, rows.gaps(row));
    float error = rows.memory().get(QuantizedVectorEncoder.FLOAT, rows.gaps(row) + Float.BYTES);
    return (rows.space().isEuclid() ? 2 : 1) * residual * error * (float) Math.sqrt(2.0 / size);
  }

  private int dot(short[] query, int row) {
    return FourBitKernels.best().dot(query, rows.memory(), levels(row), size);
  }

  private long levels(int row) {
    return rows.offset(row) + QuantizedVectorEncoder.LEVELS;
  }

  private float scale(int row) {
    return rows.memory()
        .get(QuantizedVectorEncoder.FLOAT, rows.offset(row) + QuantizedVectorEncoder.TIMES);
  }
}
