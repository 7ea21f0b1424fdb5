package io.sampo.storage.vector;

import static io.sampo.storage.vector.VectorApiMatrixKernels.COLUMNS;
import static io.sampo.storage.vector.VectorApiMatrixKernels.COLUMN_MASK;
import static io.sampo.storage.vector.VectorApiMatrixKernels.FLOATS;
import static io.sampo.storage.vector.VectorApiMatrixKernels.INTS;
import static io.sampo.storage.vector.VectorApiMatrixKernels.LANES;
import static io.sampo.storage.vector.VectorApiMatrixKernels.TILE_COLUMNS;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.LSHL;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/**
 * The SIMD loops over the codes of {@link ByteVectors}, in 16-bit lanes. Arrays hold a
 * <em>pair</em> of such lanes in each {@code int}, so that a matrix product moves two dimensions at
 * a time.
 */
final class VectorApiByteKernels {
  private static final VectorSpecies<Short> SHORTS = INTS.withLanes(short.class);

  private VectorApiByteKernels() {}

  static int dot(int[] a, int[] b) {
    var sum = ShortVector.zero(SHORTS);
    for (int i = 0; i != a.length; i += 2 * LANES) {
      var a0 = (ShortVector) IntVector.fromArray(INTS, a, i).reinterpretShape(SHORTS, 0);
      var b0 = (ShortVector) IntVector.fromArray(INTS, b, i).reinterpretShape(SHORTS, 0);
      var a1 = (ShortVector) IntVector.fromArray(INTS, a, i + LANES).reinterpretShape(SHORTS, 0);
      var b1 = (ShortVector) IntVector.fromArray(INTS, b, i + LANES).reinterpretShape(SHORTS, 0);
      sum = sum.add(a0.mul(b0).add(a1.mul(b1)));
    }
    var pairs = (IntVector) sum.reinterpretShape(INTS, 0);
    return (short) pairs.add(pairs.lanewise(ASHR, Short.SIZE)).reduceLanes(VectorOperators.ADD);
  }

  /** Widens the even bytes into the first {@code half} pairs, and the odd ones into the next. */
  static void widen(MemorySegment bytes, long offset, int half, int[] pairs) {
    MemoryFaults.expect();
    for (int i = 0; i != half; i += LANES) {
      var both =
          ShortVector.fromMemorySegment(SHORTS, bytes, offset + 4L * i, ByteOrder.LITTLE_ENDIAN);
      var even = both.lanewise(LSHL, Byte.SIZE).lanewise(ASHR, Byte.SIZE);
      var odd = both.lanewise(ASHR, Byte.SIZE);
      ((IntVector) even.reinterpretShape(INTS, 0)).intoArray(pairs, i);
      ((IntVector) odd.reinterpretShape(INTS, 0)).intoArray(pairs, half + i);
    }
  }

  /**
   * Computes one tile of dot products, from {@code sums[row][column]} on. Each is the sum of the
   * two halves of its {@code int}.
   *
   * @param panel the tile's columns, interleaved by pair
   */
  static void multiply(int[][] rows, int row, int[] panel, int length, int column, int[][] sums) {
    var a = rows[row];
    var b = rows[row + 1];
    var c = rows[row + 2];
    var d = rows[row + 3];
    var a0 = ShortVector.zero(SHORTS);
    var a1 = a0;
    var b0 = a0;
    var b1 = a0;
    var c0 = a0;
    var c1 = a0;
    var d0 = a0;
    var d1 = a0;
    for (int i = 0; i < length; i++) {
      int at = i * TILE_COLUMNS;
      var left = (ShortVector) IntVector.fromArray(INTS, panel, at).reinterpretShape(SHORTS, 0);
      var right =
          (ShortVector) IntVector.fromArray(INTS, panel, at + LANES).reinterpretShape(SHORTS, 0);
      var pair = (ShortVector) IntVector.broadcast(INTS, a[i]).reinterpretShape(SHORTS, 0);
      a0 = a0.add(left.mul(pair));
      a1 = a1.add(right.mul(pair));
      pair = (ShortVector) IntVector.broadcast(INTS, b[i]).reinterpretShape(SHORTS, 0);
      b0 = b0.add(left.mul(pair));
      b1 = b1.add(right.mul(pair));
      pair = (ShortVector) IntVector.broadcast(INTS, c[i]).reinterpretShape(SHORTS, 0);
      c0 = c0.add(left.mul(pair));
      c1 = c1.add(right.mul(pair));
      pair = (ShortVector) IntVector.broadcast(INTS, d[i]).reinterpretShape(SHORTS, 0);
      d0 = d0.add(left.mul(pair));
      d1 = d1.add(right.mul(pair));
    }
    ((IntVector) a0.reinterpretShape(INTS, 0)).intoArray(sums[row], column);
    ((IntVector) a1.reinterpretShape(INTS, 0)).intoArray(sums[row], column + LANES);
    ((IntVector) b0.reinterpretShape(INTS, 0)).intoArray(sums[row + 1], column);
    ((IntVector) b1.reinterpretShape(INTS, 0)).intoArray(sums[row + 1], column + LANES);
    ((IntVector) c0.reinterpretShape(INTS, 0)).intoArray(sums[row + 2], column);
    ((IntVector) c1.reinterpretShape(INTS, 0)).intoArray(sums[row + 2], column + LANES);
    ((IntVector) d0.reinterpretShape(INTS, 0)).intoArray(sums[row + 3], column);
    ((IntVector) d1.reinterpretShape(INTS, 0)).intoArray(sums[row + 3], column + LANES);
  }

  /** Like {@link VectorApiMatrixKernels#toKeys}, for a row of sums that still need scaling. */
  static void toKeys(
      int[] sums,
      float rowScale,
      float rowNorm,
      float[] columnScales,
      float[] columnNorms,
      int end,
      int[] keys) {
    for (int i = 0; i != end; i += LANES) {
      var halves = IntVector.fromArray(INTS, sums, i);
      var dots = halves.add(halves.lanewise(LSHL, Short.SIZE)).lanewise(ASHR, Short.SIZE);
      var products =
          ((FloatVector) dots.convertShape(VectorOperators.I2F, FLOATS, 0))
              .mul(FloatVector.fromArray(FLOATS, columnScales, i).mul(rowScale));
      var distances = FloatVector.fromArray(FLOATS, columnNorms, i).add(rowNorm).sub(products);
      ((IntVector) distances.reinterpretShape(INTS, 0))
          .and(Integer.MAX_VALUE & ~COLUMN_MASK)
          .or(IntVector.fromArray(INTS, COLUMNS, i))
          .intoArray(keys, i);
    }
  }
}
