package io.sampo.storage.quantization;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * A quantized query that estimates its similarity to {@link QuantizedRows}. Reusable; once set, any
 * thread may score with it.
 */
public final class QuantizedQuery {
  private static final int MAX_LEVEL = 127;

  /**
   * Largest magnitude of a query's quantized values when it is scored against 1-bit vectors.
   * Rounding the query to this range adds 3% error.
   */
  private static final int MAX_PLANE_LEVEL = 7;

  /**
   * Relative standard error of a score estimated from a 1-bit vector: √(1 - g²), where g = √(2/π)
   * is the correlation of a normal variable with its sign.
   */
  private static final float ONE_BIT_ERROR = 0.603f;

  /** Minimum number of hits needed to judge whether quantized scores rank them reliably. */
  public static final int MIN_RANKED = 12;

  /**
   * The hits by which a search without rescoring judges its estimates, whatever its limit. A point
   * must have the same score on every page, and that of the fallback differs from the estimate.
   */
  public static final int FIRST_PAGE = 10;

  /**
   * Minimum spread of the top hits' scores at which quantized ranking reaches 0.95 recall. The unit
   * is the standard error of a quantized score.
   */
  private static final float MIN_SPREAD = 8;

  /**
   * Minimum spread of the top hits' scores, in standard errors, for a quantized ranking that will
   * be rescored. It applies to rows with error bounds. The value is low because such a search can
   * rescore several times as many candidates as it returns.
   */
  private static final float MIN_RESCORED_SPREAD = 1.5f;

  /** Top hits within this many standard errors are taken for near copies of one vector. */
  private static final float MAX_COPY_SPREAD = 0.5f;

  /** The minimum spread if the top hits are copies, because one error then shifts them all. */
  private static final float MIN_SPREAD_AFTER_COPIES = 4;

  /**
   * Minimum gap between a perfect score and the worst hit's score, as a multiple of the error
   * caused by quantizing the query. With a smaller gap, 8-bit scores cannot rank the hits reliably.
   */
  private static final float MIN_DISTANCE = 20;

  /**
   * Maximum ratio between the query's distance to the centroid and its distance to the top hits.
   * Above it, vectors with fewer than 8 bits per dimension cannot rank the hits reliably.
   */
  private static final float MAX_CROWDING = 5;

  /** The standard errors by which the top hits may be nearer than their estimates. */
  private static final float CROWDING_ERRORS = 2;

  /** The standard error of rounding to whole steps: 1/√12. */
  private static final float ROUNDING_ERROR = 0.289f;

  private final QuantizedRows rows;
  private final short[] numbers;
  private final long[] planes;

  /**
   * The query, rearranged for {@link FourBitKernels}; empty unless the stored vectors are 4-bit.
   */
  private final short[] arranged;

  private float centroidSimilarity;
  private float weight;
  private float centroidDistance;

  /** The quantization step of the query. */
  private float step;

  /**
   * The offset that corrects the integer dot product. It is needed because the stored quantized
   * values are not centered on zero.
   */
  private long excess;

  public QuantizedQuery(QuantizedRows rows) {
    this.rows = rows;
    numbers = new short[rows.space().size()];
    arranged = new short[rows.bits() == 4 ? FourBitKernels.arrangedLength(numbers.length) : 0];
    planes = new long[rows.bits() == 1 ? numbers.length / Long.SIZE * QuantizedKernels.PLANES : 0];
  }

  /** Quantizes one query, which is preprocessed like the stored vectors. */
  public QuantizedQuery(QuantizedRows rows, float[] query) {
    this(rows);
    var rotated = new BinaryQuantizedQuery(rows.space());
    rotated.set(query);
    set(rotated);
  }

  /** Quantizes the rotated query for the following scoring calls. */
  public void set(BinaryQuantizedQuery query) {
    centroidSimilarity = query.centroidSimilarity();
    weight = query.weight;
    centroidDistance = query.centroidDistance();
    // Magnitudes order like their bits, and an integer maximum is several times faster.
    int largestBits = Float.floatToRawIntBits(Float.MIN_NORMAL);
    for (float number : query.rotated) {
      largestBits = Math.max(largestBits, Float.floatToRawIntBits(number) & Integer.MAX_VALUE);
    }
    float largest = Float.intBitsToFloat(largestBits);
    int most = rows.bits() == 1 ? MAX_PLANE_LEVEL : MAX_LEVEL;
    step = largest / most;
    float scale = most / largest;
    long sum = 0;
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = (short) Math.rint(query.rotated[i] * scale);
      sum += numbers[i];
    }
    // 8-bit levels are stored from -128 rather than 0.
    excess = rows.bits() == Byte.SIZE ? -sum : ((1 << rows.bits()) - 1) * sum;
    if (rows.bits() == 1) {
      cut();
    } else if (rows.bits() == 4) {
      FourBitKernels.arrange(numbers, arranged);
    }
  }

  /** Returns the Euclidean distance between the query and its quantized form. */
  float error(BinaryQuantizedQuery query) {
    double squares = 0;
    for (int i = 0; i < numbers.length; i++) {
      float gap = query.rotated[i] - step * numbers[i];
      squares += gap * gap;
    }
    return (float) Math.sqrt(squares);
  }

  /**
   * Returns a probabilistic upper bound on the similarity of a binary-quantized row.
   *
   * @param errors the margin in standard errors, times the query's distance from the centroid
   */
  public float bound(int row, float errors) {
    float times = rows.times(row);
    return score(row) + ONE_BIT_ERROR * errors * times;
  }

  /**
   * Returns true if quantized scores are precise enough to rank the top {@code n} rows for this
   * query. They are not if those rows are close together relative to their distance from the
   * centroid, as in a tight cluster or when a few dimensions dominate.
   *
   * @param top the best estimate
   * @param high the estimate at rank {@code n / 4}
   * @param low the estimate at rank {@code n}
   * @param row the row at rank {@code n}
   */
  public boolean canRank(float top, float high, float low, int row) {
    if (rows.areLimited()) {
      float error = standardError(row);
      boolean areCopies = top - high < MAX_COPY_SPREAD * error;
      return !(high - low < (areCopies ? MIN_SPREAD_AFTER_COPIES : MIN_RESCORED_SPREAD) * error);
    }
    var space = rows.space();
    double perScore = space.isEuclid() ? 1 : 2.0 * weight;
    double best = space.isEuclid() ? 0 : (double) weight * space.maxLength() * space.maxLength();
    if (rows.bits() < Byte.SIZE) {
      // The rows of a cluster have similar codes, so their estimates may all be too low.
      double nearest = perScore * (best - low - CROWDING_ERRORS * standardError(row));
      return !(Math.sqrt(Math.max(0, nearest)) * MAX_CROWDING < centroidDistance);
    }
    double distance = Math.sqrt(Math.max(0, perScore * (best - low)));
    double times = rows.times(row);
    // The score error caused by quantizing the query. It is the same for rows close to each other.
    double shift =
        ROUNDING_ERROR
            * step
            * times
            * Math.sqrt(numbers.length)
            / QuantizedVectorEncoder.half(Byte.SIZE);
    if (best - low < MIN_DISTANCE * shift) {
      return false;
    }
    double ofQuery = Math.min(shift, ROUNDING_ERROR * step * distance * 2 / perScore);
    double ofLevels = 2 * ROUNDING_ERROR * times * Math.min(centroidDistance, distance);
    return !(high - low < MIN_SPREAD * Math.sqrt(ofQuery * ofQuery + ofLevels * ofLevels));
  }

  /** Returns the standard error of a row's score, which is rough if rows have no error bounds. */
  public float standardError(int row) {
    if (!rows.areLimited()) {
      float times = rows.times(row);
      float length = (float) Math.sqrt(numbers.length) / QuantizedVectorEncoder.half(rows.bits());
      // In units of `times`, the rounding of a row is about as large at any number of bits.
      return times * (ONE_BIT_ERROR * centroidDistance + ROUNDING_ERROR * step * length);
    }
    long at = rows.gaps(row);
    float residual = rows.memory().get(FLOAT, at);
    float rowError = rows.memory().get(FLOAT, at + Float.BYTES);
    float error =
        centroidDistance * rowError / (float) Math.sqrt(numbers.length)
            + ROUNDING_ERROR * step * residual;
    return rows.space().isEuclid() ? 2 * error : error;
  }

  private void cut() {
    Arrays.fill(planes, 0);
    for (int i = 0; i < numbers.length; i++) {
      int first = i / Long.SIZE * QuantizedKernels.PLANES;
      for (int plane = 0; plane < QuantizedKernels.PLANES; plane++) {
        planes[first + plane] |= (long) ((numbers[i] >> plane) & 1) << i;
      }
    }
  }

  /** Returns the row's estimated similarity to the query. */
  public float score(int row) {
    var memory = rows.memory();
    long at = rows.offset(row);
    long levels = at + QuantizedVectorEncoder.LEVELS;
    long sum =
        switch (rows.bits()) {
          case 1 -> QuantizedKernels.signs(planes, memory, levels);
          case 8 -> QuantizedKernels.best().bytes(numbers, memory, levels);
          case 4 -> FourBitKernels.current().dot(arranged, memory, levels, numbers.length);
          default -> QuantizedKernels.best().twoBits(numbers, memory, levels);
        };
    return estimate(memory, at, sum);
  }

  /**
   * Scores the first {@code count} of {@code chosen}, like {@link #score}.
   *
   * @param sums scratch space for {@code count} values
   */
  public void scores(int[] chosen, int count, int[] sums, float[] scores) {
    if (rows.bits() != 4) {
      for (int i = 0; i < count; i++) {
        scores[i] = score(chosen[i]);
      }
      return;
    }
    var memory = rows.memory();
    FourBitKernels.current()
        .dots(
            arranged,
            memory,
            rows.first() + QuantizedVectorEncoder.LEVELS,
            rows.strideBytes(),
            numbers.length,
            chosen,
            count,
            sums);
    for (int i = 0; i < count; i++) {
      scores[i] = estimate(memory, rows.offset(chosen[i]), sums[i]);
    }
  }

  private float estimate(MemorySegment memory, long at, long sum) {
    return memory.get(FLOAT, at + QuantizedVectorEncoder.TIMES) * (step * (2 * sum - excess))
        + (memory.get(FLOAT, at + QuantizedVectorEncoder.ADD) * weight + centroidSimilarity);
  }
}
