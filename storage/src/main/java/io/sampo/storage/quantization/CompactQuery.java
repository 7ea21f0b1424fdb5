package io.sampo.storage.quantization;

import java.util.Arrays;

/**
 * Estimates the similarity of a query to {@link CompactRows}. Reused for the next query; between
 * two, any thread may read it.
 */
public final class CompactQuery {
  private static final int MOST = 127;

  /**
   * Largest number that {@link CompactKernels#signs} takes. Rounding to so few steps adds a
   * thirtieth to the error that one bit has anyway.
   */
  private static final int MOST_IN_PLANES = 7;

  /**
   * The standard error of one bit, as a share of {@code times} and of the query's distance from the
   * middle: √(1 - g²), where the signs of normally distributed numbers say g = √(2/π) of them.
   */
  private static final float ONE_BIT_ERROR = 0.603f;

  /** The best rows that {@link #canRank} needs at least. */
  public static final int MIN_RANKED = 12;

  /** Standard errors that the scores of the best rows must span: recall is then above 0.95. */
  private static final float MIN_SPREAD = 8;

  /** Standard errors that the distance of the best rows must measure. */
  private static final float MIN_DISTANCE = 20;

  /**
   * With fewer than 8 bits the ranking is always rough, and users oversample. That fails only if
   * the best rows are this many times closer to the query than the middle is.
   */
  private static final float MAX_CROWDING = 5;

  /** The standard error of rounding to whole steps: 1/√12. */
  private static final float ROUNDING_ERROR = 0.289f;

  private final CompactKernels kernels = CompactKernels.best();
  private final CompactRows rows;
  private final short[] numbers;
  private final long[] planes;
  private float middle;
  private float weight;
  private float middleDistance;

  /** What one step of the numbers stands for. */
  private float step;

  /** What is too much in twice a sum, as levels are counted from 0 on. */
  private long excess;

  public CompactQuery(CompactRows rows) {
    this.rows = rows;
    numbers = new short[rows.space().size()];
    planes = new long[rows.bits() == 1 ? numbers.length / Long.SIZE * CompactKernels.PLANES : 0];
  }

  /** For one query, prepared as points are. */
  public CompactQuery(CompactRows rows, float[] query) {
    this(rows);
    var rotated = new SignQuery(rows.space());
    rotated.set(query);
    set(rotated);
  }

  /** Takes the next query. */
  public void set(SignQuery query) {
    middle = query.middleSimilarity();
    weight = query.weight;
    middleDistance = query.middleDistance();
    float largest = Float.MIN_NORMAL;
    for (float number : query.rotated) {
      largest = Math.max(largest, Math.abs(number));
    }
    int most = rows.bits() == 1 ? MOST_IN_PLANES : MOST;
    step = largest / most;
    float scale = most / largest;
    long sum = 0;
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = (short) Math.round(query.rotated[i] * scale);
      sum += numbers[i];
    }
    // Levels of 8 bits are counted from -128 on.
    excess = rows.bits() == Byte.SIZE ? -sum : ((1 << rows.bits()) - 1) * sum;
    if (rows.bits() == 1) {
      cut();
    }
  }

  /** How far the query that was set last is from what it was rounded to. */
  float error(SignQuery query) {
    double squares = 0;
    for (int i = 0; i < numbers.length; i++) {
      float gap = query.rotated[i] - step * numbers[i];
      squares += gap * gap;
    }
    return (float) Math.sqrt(squares);
  }

  /**
   * What the similarity of a row of 1 bit a dimension hardly ever is above.
   *
   * @param errors how many standard errors the estimate is trusted to be off, times the distance of
   *     the query from the middle
   */
  public float bound(int row, float errors) {
    float times = rows.memory().get(CompactCodes.FLOAT, rows.offset(row) + CompactCodes.TIMES);
    return score(row) + ONE_BIT_ERROR * errors * times;
  }

  /**
   * Whether the codes are precise enough to rank the best {@code n} rows for this query. They are
   * not if these rows are close together compared with their distance from the middle: in a tight
   * cluster, or where a few dimensions dominate.
   *
   * @param high the estimate at rank {@code n / 4}
   * @param low the estimate at rank {@code n}
   * @param row the row at rank {@code n}
   */
  public boolean canRank(float high, float low, int row) {
    var space = rows.space();
    double perScore = space.isEuclid() ? 1 : 2.0 * weight;
    double best = space.isEuclid() ? 0 : (double) weight * space.maxLength() * space.maxLength();
    double distance = Math.sqrt(Math.max(0, perScore * (best - low)));
    if (rows.bits() < Byte.SIZE) {
      return !(distance * MAX_CROWDING < middleDistance);
    }
    double times = rows.memory().get(CompactCodes.FLOAT, rows.offset(row) + CompactCodes.TIMES);
    // Rounding the query shifts the estimates of rows that are close together by the same amount.
    double shift =
        ROUNDING_ERROR * step * times * Math.sqrt(numbers.length) / CompactCodes.half(Byte.SIZE);
    if (best - low < MIN_DISTANCE * shift) {
      return false;
    }
    double ofQuery = Math.min(shift, ROUNDING_ERROR * step * distance * 2 / perScore);
    double ofLevels = 2 * ROUNDING_ERROR * times * Math.min(middleDistance, distance);
    return !(high - low < MIN_SPREAD * Math.sqrt(ofQuery * ofQuery + ofLevels * ofLevels));
  }

  private void cut() {
    Arrays.fill(planes, 0);
    for (int i = 0; i < numbers.length; i++) {
      int first = i / Long.SIZE * CompactKernels.PLANES;
      for (int plane = 0; plane < CompactKernels.PLANES; plane++) {
        planes[first + plane] |= (long) ((numbers[i] >> plane) & 1) << i;
      }
    }
  }

  /** Similarity of a row, roughly. */
  public float score(int row) {
    var memory = rows.memory();
    long at = rows.offset(row);
    long levels = at + CompactCodes.LEVELS;
    long sum =
        switch (rows.bits()) {
          case 1 -> CompactKernels.signs(planes, memory, levels);
          case 8 -> kernels.bytes(numbers, memory, levels);
          default -> kernels.fields(rows.bits(), numbers, memory, levels);
        };
    return memory.get(CompactCodes.FLOAT, at + CompactCodes.TIMES) * (step * (2 * sum - excess))
        + (memory.get(CompactCodes.FLOAT, at + CompactCodes.ADD) * weight + middle);
  }
}
