package io.sampo.storage.quantization;

import java.util.Arrays;

/** Estimates the similarity of a query to {@link CompactRows}. One thread; reused for the next. */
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

  private final CompactKernels kernels = CompactKernels.best();
  private final CompactRows rows;
  private final short[] numbers;
  private final long[] planes;
  private float middle;

  /** What one step of the numbers stands for. */
  private float step;

  /** What is too much in twice a sum, as levels are counted from 0 on. */
  private long excess;

  public CompactQuery(CompactRows rows) {
    this.rows = rows;
    numbers = new short[rows.middle().length];
    planes = new long[rows.bits() == 1 ? numbers.length / Long.SIZE * CompactKernels.PLANES : 0];
  }

  /** For one query, prepared as points are. */
  public CompactQuery(CompactRows rows, float[] query) {
    this(rows);
    var rotated = new SignQuery(rows.rotation());
    rotated.set(query);
    set(rotated);
  }

  /** Takes the next query. */
  public void set(SignQuery query) {
    middle = query.similarityTo(rows.middle(), rows.distance());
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
        + (memory.get(CompactCodes.FLOAT, at + CompactCodes.ADD) + middle);
  }
}
