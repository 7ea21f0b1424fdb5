package io.sampo.storage.quantization;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;

import io.sampo.storage.vector.MemoryFaults;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorMask;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/**
 * SIMD kernels for 4-bit quantized vectors. The dimension is a multiple of 64, so only a 512-bit
 * register can be left half empty. Processors with such registers support masked loads.
 *
 * <p>No helper method takes or returns a SIMD vector, because the JIT boxes the vector unless the
 * call is inlined.
 */
final class VectorApiFourBitKernels implements FourBitKernels {
  private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
  private static final VectorSpecies<Short> WORDS =
      ShortVector.SPECIES_PREFERRED.length() > MAX_LANES
          ? ShortVector.SPECIES_512
          : ShortVector.SPECIES_PREFERRED;
  private static final VectorSpecies<Integer> INTS = WORDS.withLanes(int.class);
  private static final int LANES = WORDS.length();
  private static final VectorMask<Short> HALF = WORDS.indexInRange(0, LANES / 2);

  @Override
  public int dot(short[] query, MemorySegment levels, long offset, int size) {
    MemoryFaults.expect();
    int plane = query.length / LEVELS_PER_WORD;
    int words = size / LEVELS_PER_WORD;
    int end = (words + LANES - 1) & -LANES;
    var sum = IntVector.zero(INTS);
    for (int i = 0; i != end; i += LANES) {
      var word =
          i + LANES <= words
              ? ShortVector.fromMemorySegment(WORDS, levels, offset + 2L * i, ORDER)
              : ShortVector.fromMemorySegment(WORDS, levels, offset + 2L * i, ORDER, HALF);
      // The products overflow, but their sum fits in 16 bits.
      var pairs =
          (IntVector)
              word.mul(ShortVector.fromArray(WORDS, query, i))
                  .add(word.lanewise(LSHR, 4).mul(ShortVector.fromArray(WORDS, query, plane + i)))
                  .add(
                      word.lanewise(LSHR, 8)
                          .mul(ShortVector.fromArray(WORDS, query, 2 * plane + i)))
                  .add(
                      word.lanewise(LSHR, 12)
                          .mul(ShortVector.fromArray(WORDS, query, 3 * plane + i)))
                  .reinterpretShape(INTS, 0);
      sum = sum.add(pairs.add(pairs.lanewise(LSHL, Short.SIZE)).lanewise(ASHR, Short.SIZE));
    }
    return sum.reduceLanes(VectorOperators.ADD);
  }

  @Override
  public void dots(
      short[] query,
      MemorySegment levels,
      long first,
      long strideBytes,
      int size,
      int[] rows,
      int count,
      int[] sums) {
    int done = 0;
    if (size / LEVELS_PER_WORD % LANES == 0) {
      for (; done + 4 <= count; done += 4) {
        dotFour(query, levels, first, strideBytes, size, rows, done, sums);
      }
    }
    for (; done < count; done++) {
      sums[done] = dot(query, levels, first + rows[done] * strideBytes, size);
    }
  }

  /** Scores four rows at once, which share the loads of the query and their bounds checks. */
  private static void dotFour(
      short[] query,
      MemorySegment levels,
      long start,
      long strideBytes,
      int size,
      int[] rows,
      int from,
      int[] sums) {
    MemoryFaults.expect();
    int plane = query.length / LEVELS_PER_WORD;
    int words = size / LEVELS_PER_WORD;
    long atA = start + rows[from] * strideBytes;
    long atB = start + rows[from + 1] * strideBytes;
    long atC = start + rows[from + 2] * strideBytes;
    long atD = start + rows[from + 3] * strideBytes;
    var sumA = IntVector.zero(INTS);
    var sumB = IntVector.zero(INTS);
    var sumC = IntVector.zero(INTS);
    var sumD = IntVector.zero(INTS);

    for (int i = 0; i != words; i += LANES) {
      var first = ShortVector.fromArray(WORDS, query, i);
      var second = ShortVector.fromArray(WORDS, query, plane + i);
      var third = ShortVector.fromArray(WORDS, query, 2 * plane + i);
      var fourth = ShortVector.fromArray(WORDS, query, 3 * plane + i);
      var a = ShortVector.fromMemorySegment(WORDS, levels, atA + 2L * i, ORDER);
      var pairsA =
          (IntVector)
              a.mul(first)
                  .add(a.lanewise(LSHR, 4).mul(second))
                  .add(a.lanewise(LSHR, 8).mul(third))
                  .add(a.lanewise(LSHR, 12).mul(fourth))
                  .reinterpretShape(INTS, 0);
      sumA = sumA.add(pairsA.add(pairsA.lanewise(LSHL, Short.SIZE)).lanewise(ASHR, Short.SIZE));
      var b = ShortVector.fromMemorySegment(WORDS, levels, atB + 2L * i, ORDER);
      var pairsB =
          (IntVector)
              b.mul(first)
                  .add(b.lanewise(LSHR, 4).mul(second))
                  .add(b.lanewise(LSHR, 8).mul(third))
                  .add(b.lanewise(LSHR, 12).mul(fourth))
                  .reinterpretShape(INTS, 0);
      sumB = sumB.add(pairsB.add(pairsB.lanewise(LSHL, Short.SIZE)).lanewise(ASHR, Short.SIZE));
      var c = ShortVector.fromMemorySegment(WORDS, levels, atC + 2L * i, ORDER);
      var pairsC =
          (IntVector)
              c.mul(first)
                  .add(c.lanewise(LSHR, 4).mul(second))
                  .add(c.lanewise(LSHR, 8).mul(third))
                  .add(c.lanewise(LSHR, 12).mul(fourth))
                  .reinterpretShape(INTS, 0);
      sumC = sumC.add(pairsC.add(pairsC.lanewise(LSHL, Short.SIZE)).lanewise(ASHR, Short.SIZE));
      var d = ShortVector.fromMemorySegment(WORDS, levels, atD + 2L * i, ORDER);
      var pairsD =
          (IntVector)
              d.mul(first)
                  .add(d.lanewise(LSHR, 4).mul(second))
                  .add(d.lanewise(LSHR, 8).mul(third))
                  .add(d.lanewise(LSHR, 12).mul(fourth))
                  .reinterpretShape(INTS, 0);
      sumD = sumD.add(pairsD.add(pairsD.lanewise(LSHL, Short.SIZE)).lanewise(ASHR, Short.SIZE));
    }
    sums[from] = sumA.reduceLanes(VectorOperators.ADD);
    sums[from + 1] = sumB.reduceLanes(VectorOperators.ADD);
    sums[from + 2] = sumC.reduceLanes(VectorOperators.ADD);
    sums[from + 3] = sumD.reduceLanes(VectorOperators.ADD);
  }
}
