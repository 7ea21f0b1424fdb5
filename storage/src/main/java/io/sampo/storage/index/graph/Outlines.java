package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CompactLimits;
import io.sampo.storage.quantization.CompactRows;
import io.sampo.storage.quantization.SignQuery;
import io.sampo.storage.vector.VectorRows;

/**
 * All rows in a few bits a dimension, one after the other, with what limits the errors of their
 * estimates: they tell beyond doubt which rows are farther away than others. Any thread.
 */
public final class Outlines {
  /** With three times as many rows could be ruled out, and twice as much would have to be read. */
  static final int BITS = 4;

  /** Of what the vectors take: from 192 dimensions on they take no more. */
  private static final double LARGEST_SHARE = 0.15;

  /** Where the next row is farther away than this, the processor does not fetch it by itself. */
  private static final int NEAR = 4;

  private final CompactRows rows;

  Outlines(CompactRows rows) {
    this.rows = rows;
  }

  /**
   * @param size of rotated vectors
   */
  static boolean areWorth(VectorRows rows, int size) {
    return CompactRows.supports(rows.distance())
        && CompactRows.limitedBytes(size, BITS) <= LARGEST_SHARE * rows.strideBytes();
  }

  /** Bytes of one. */
  public long strideBytes() {
    return rows.strideBytes();
  }

  /** For one thread and one query, prepared as rows are. */
  public Test test(float[] query) {
    var rotated = new SignQuery(rows.space());
    rotated.set(query);
    return new Test(rows, rotated);
  }

  /** Rules rows out. */
  public static final class Test {
    private final CompactRows rows;
    private final CompactLimits limits;

    /** Keeps reads that only fetch memory from being optimised away. */
    private int fetched;

    private Test(CompactRows rows, SignQuery query) {
      this.rows = rows;
      limits = new CompactLimits(rows, query);
    }

    int fetched() {
      return fetched;
    }

    /**
     * Moves those of {@code chosen[0..count)}, which are ascending, to the front that may be as
     * similar as {@code floor}.
     *
     * @return how many
     */
    public int keep(int[] chosen, int count, float floor) {
      if (floor == Float.NEGATIVE_INFINITY) {
        return count;
      }
      if (chosen[count - 1] - chosen[0] > NEAR * count) {
        for (int i = 0; i < count; i++) {
          fetched += CacheLines.touch(rows.memory(), rows.offset(chosen[i]), rows.strideBytes());
        }
      }
      int kept = 0;
      for (int i = 0; i < count; i++) {
        int row = chosen[i];
        if (!(limits.most(row) < floor)) {
          chosen[kept++] = row;
        }
      }
      return kept;
    }
  }
}
