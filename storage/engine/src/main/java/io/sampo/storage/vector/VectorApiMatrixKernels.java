package io.sampo.storage.vector;

import java.util.stream.IntStream;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/**
 * The SIMD loops of {@link BlockNeighborFinder} and {@link MaxSimMatrix}. All arrays that are
 * loaded into registers are padded to whole ones.
 */
final class VectorApiMatrixKernels {
  static final VectorSpecies<Float> FLOATS =
      FloatVector.SPECIES_PREFERRED.length() > 16
          ? FloatVector.SPECIES_512
          : FloatVector.SPECIES_PREFERRED;
  static final VectorSpecies<Integer> INTS = FLOATS.withLanes(int.class);
  static final int LANES = FLOATS.length();

  // Rows per tile of the matrix product. A tile uses eight accumulators, which fit in registers on
  // every CPU.
  static final int TILE_ROWS = 4;
  static final int TILE_COLUMNS = 2 * LANES;

  /** Mask that extracts the column index from the low bits of a packed (distance, column) key. */
  static final int COLUMN_MASK = BlockNeighborFinder.MAX_COLUMNS - 1;

  static final int[] COLUMNS = IntStream.range(0, BlockNeighborFinder.MAX_COLUMNS).toArray();

  private VectorApiMatrixKernels() {}

  /** Stores the bits of the difference from {@code origin}, and its sums of squares per lane. */
  static void subtract(float[] vector, float[] origin, int[] difference, float[] squares) {
    var sum = FloatVector.zero(FLOATS);
    for (int i = 0; i != vector.length; i += LANES) {
      var gap =
          FloatVector.fromArray(FLOATS, vector, i).sub(FloatVector.fromArray(FLOATS, origin, i));
      ((IntVector) gap.reinterpretShape(INTS, 0)).intoArray(difference, i);
      sum = gap.fma(gap, sum);
    }
    sum.intoArray(squares, 0);
  }

  /**
   * Computes one tile of dot products, from {@code products[row][column]} on. All arrays hold the
   * bits of floats.
   *
   * @param panel the tile's columns, interleaved by dimension
   */
  static void multiply(
      int[][] rows, int row, int[] panel, int length, int column, int[][] products) {
    var a = rows[row];
    var b = rows[row + 1];
    var c = rows[row + 2];
    var d = rows[row + 3];
    var a0 = FloatVector.zero(FLOATS);
    var a1 = a0;
    var b0 = a0;
    var b1 = a0;
    var c0 = a0;
    var c1 = a0;
    var d0 = a0;
    var d1 = a0;
    for (int i = 0; i < length; i++) {
      int at = i * TILE_COLUMNS;
      var left = (FloatVector) IntVector.fromArray(INTS, panel, at).reinterpretShape(FLOATS, 0);
      var right =
          (FloatVector) IntVector.fromArray(INTS, panel, at + LANES).reinterpretShape(FLOATS, 0);
      var value = (FloatVector) IntVector.broadcast(INTS, a[i]).reinterpretShape(FLOATS, 0);
      a0 = left.fma(value, a0);
      a1 = right.fma(value, a1);
      value = (FloatVector) IntVector.broadcast(INTS, b[i]).reinterpretShape(FLOATS, 0);
      b0 = left.fma(value, b0);
      b1 = right.fma(value, b1);
      value = (FloatVector) IntVector.broadcast(INTS, c[i]).reinterpretShape(FLOATS, 0);
      c0 = left.fma(value, c0);
      c1 = right.fma(value, c1);
      value = (FloatVector) IntVector.broadcast(INTS, d[i]).reinterpretShape(FLOATS, 0);
      d0 = left.fma(value, d0);
      d1 = right.fma(value, d1);
    }
    ((IntVector) a0.reinterpretShape(INTS, 0)).intoArray(products[row], column);
    ((IntVector) a1.reinterpretShape(INTS, 0)).intoArray(products[row], column + LANES);
    ((IntVector) b0.reinterpretShape(INTS, 0)).intoArray(products[row + 1], column);
    ((IntVector) b1.reinterpretShape(INTS, 0)).intoArray(products[row + 1], column + LANES);
    ((IntVector) c0.reinterpretShape(INTS, 0)).intoArray(products[row + 2], column);
    ((IntVector) c1.reinterpretShape(INTS, 0)).intoArray(products[row + 2], column + LANES);
    ((IntVector) d0.reinterpretShape(INTS, 0)).intoArray(products[row + 3], column);
    ((IntVector) d1.reinterpretShape(INTS, 0)).intoArray(products[row + 3], column + LANES);
  }

  /**
   * Computes one tile of dot products, and raises {@code best[column]} and the following values to
   * the highest product of their column.
   *
   * @param rows consecutive vectors, of which the tile has those from {@code row} on
   * @param last the last of the vectors. It fills an incomplete tile, which changes no maximum.
   * @param panel the tile's columns, interleaved by dimension
   */
  static void raise(float[] rows, int row, int last, float[] panel, float[] best, int column) {
    int dimension = panel.length / TILE_COLUMNS;
    int a = row * dimension;
    int b = Math.min(row + 1, last) * dimension;
    int c = Math.min(row + 2, last) * dimension;
    int d = Math.min(row + 3, last) * dimension;
    var a0 = FloatVector.zero(FLOATS);
    var a1 = a0;
    var b0 = a0;
    var b1 = a0;
    var c0 = a0;
    var c1 = a0;
    var d0 = a0;
    var d1 = a0;
    for (int i = 0; i < dimension; i++) {
      var left = FloatVector.fromArray(FLOATS, panel, i * TILE_COLUMNS);
      var right = FloatVector.fromArray(FLOATS, panel, i * TILE_COLUMNS + LANES);
      var value = FloatVector.broadcast(FLOATS, rows[a + i]);
      a0 = left.fma(value, a0);
      a1 = right.fma(value, a1);
      value = FloatVector.broadcast(FLOATS, rows[b + i]);
      b0 = left.fma(value, b0);
      b1 = right.fma(value, b1);
      value = FloatVector.broadcast(FLOATS, rows[c + i]);
      c0 = left.fma(value, c0);
      c1 = right.fma(value, c1);
      value = FloatVector.broadcast(FLOATS, rows[d + i]);
      d0 = left.fma(value, d0);
      d1 = right.fma(value, d1);
    }
    a0.max(b0)
        .max(c0.max(d0))
        .max(FloatVector.fromArray(FLOATS, best, column))
        .intoArray(best, column);
    int next = column + LANES;
    a1.max(b1).max(c1.max(d1)).max(FloatVector.fromArray(FLOATS, best, next)).intoArray(best, next);
  }

  /**
   * Converts dot products to integer keys that sort by distance. The keys are distinct and
   * non-negative.
   *
   * @param rowNorm half the squared length of the row vector
   * @param columnNorms half the squared length of each column vector
   */
  static void toKeys(int[] products, float rowNorm, float[] columnNorms, int end, int[] keys) {
    for (int i = 0; i != end; i += LANES) {
      var distances =
          FloatVector.fromArray(FLOATS, columnNorms, i)
              .add(rowNorm)
              .sub(
                  (FloatVector) IntVector.fromArray(INTS, products, i).reinterpretShape(FLOATS, 0));
      ((IntVector) distances.reinterpretShape(INTS, 0))
          .and(Integer.MAX_VALUE & ~COLUMN_MASK)
          .or(IntVector.fromArray(INTS, COLUMNS, i))
          .intoArray(keys, i);
    }
  }

  /**
   * Returns the smallest of {@code keys[0..end)} that is at least {@code least}. One must exist.
   */
  static int ceiling(int[] keys, int end, int least) {
    var min = IntVector.broadcast(INTS, Integer.MAX_VALUE);
    for (int i = 0; i != end; i += LANES) {
      // Keys below `least` wrap around to the largest values, so the minimum ignores them.
      min = min.min(IntVector.fromArray(INTS, keys, i).sub(least).and(Integer.MAX_VALUE));
    }
    return least + min.reduceLanes(VectorOperators.MIN);
  }
}
