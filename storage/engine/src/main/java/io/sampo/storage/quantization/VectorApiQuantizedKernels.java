package io.sampo.storage.quantization;

import io.sampo.storage.vector.MemoryFaults;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * SIMD quantization kernels. They accumulate products in 16-bit lanes, and widen the sums before
 * they can overflow.
 */
final class VectorApiQuantizedKernels implements QuantizedKernels {
  /** SIMD width: 256 bits, or 128 on NEON and SSE, where the JVM would emulate wider vectors. */
  private static final int BITS = Math.min(256, ShortVector.SPECIES_PREFERRED.vectorBitSize());

  private static final VectorShape SHAPE = VectorShape.forBitSize(BITS);
  private static final VectorSpecies<Byte> BYTES =
      VectorSpecies.of(byte.class, VectorShape.forBitSize(BITS / 2));
  private static final VectorSpecies<Short> SHORTS = VectorSpecies.of(short.class, SHAPE);
  private static final VectorSpecies<Integer> INTS = VectorSpecies.of(int.class, SHAPE);
  private static final VectorSpecies<Float> FLOATS = VectorSpecies.of(float.class, SHAPE);
  private static final VectorSpecies<Byte> EIGHT = ByteVector.SPECIES_64;
  private static final int SHORT_LANES = SHORTS.length();
  private static final int FLOAT_LANES = FLOATS.length();

  @Override
  public int twoBits(short[] numbers, MemorySegment levels, long offset) {
    int sum = 0;
    // Process each 16-byte group in one pass, or in two if registers have only 128 bits.
    for (int lane = 0; lane != GROUP; lane += SHORT_LANES) {
      sum += twos(numbers, lane, levels, offset);
    }
    return sum;
  }

  private static int twos(short[] numbers, int lane, MemorySegment levels, long offset) {
    var sum = IntVector.zero(INTS);
    int i = 0;
    long at = offset;
    while (i != numbers.length) {
      var all = shorts(levels, at + lane);
      var products = ShortVector.zero(SHORTS);
      for (int shift = 0; shift != Byte.SIZE; shift += 2, i += GROUP) {
        products =
            products.add(
                all.lanewise(VectorOperators.LSHR, shift)
                    .and((short) 3)
                    .mul(ShortVector.fromArray(SHORTS, numbers, i + lane)));
      }
      sum = sum.add(pairs(products));
      at += GROUP;
    }
    return sum.reduceLanes(VectorOperators.ADD);
  }

  @Override
  public int bytes(short[] numbers, MemorySegment levels, long offset) {
    var sum = IntVector.zero(INTS);
    int i = 0;
    long at = offset;
    while (i != numbers.length) {
      var first = shorts(levels, at).mul(ShortVector.fromArray(SHORTS, numbers, i));
      var second =
          shorts(levels, at + SHORT_LANES)
              .mul(ShortVector.fromArray(SHORTS, numbers, i + SHORT_LANES));
      sum = sum.add(pairs(first.add(second)));
      i += 2 * SHORT_LANES;
      at += 2L * SHORT_LANES;
    }
    return sum.reduceLanes(VectorOperators.ADD);
  }

  @Override
  public void decode(
      float[] middle, float times, MemorySegment levels, long offset, float[] vector) {
    MemoryFaults.expect();
    // Each load reads eight bytes. With four float lanes, the loop stops one step early to avoid
    // reading past the end of the row.
    int end = middle.length - (EIGHT.length() - FLOAT_LANES);
    long at = offset;
    for (int i = 0; i != end; i += FLOAT_LANES, at += FLOAT_LANES) {
      var numbers =
          (FloatVector)
              ByteVector.fromMemorySegment(EIGHT, levels, at, ByteOrder.LITTLE_ENDIAN)
                  .convertShape(VectorOperators.B2F, FLOATS, 0);
      numbers
          .mul(2 * times)
          .add(FloatVector.fromArray(FLOATS, middle, i).add(times))
          .intoArray(vector, i);
    }
    for (int i = end; i != middle.length; i++) {
      vector[i] = levels.get(ValueLayout.JAVA_BYTE, offset + i) * (2 * times) + (middle[i] + times);
    }
  }

  private static ShortVector shorts(MemorySegment levels, long offset) {
    MemoryFaults.expect();
    return (ShortVector)
        ByteVector.fromMemorySegment(BYTES, levels, offset, ByteOrder.LITTLE_ENDIAN)
            .convertShape(VectorOperators.B2S, SHORTS, 0);
  }

  /** Adds adjacent 16-bit lanes into 32-bit lanes. */
  private static IntVector pairs(ShortVector numbers) {
    var both = (IntVector) numbers.reinterpretShape(INTS, 0);
    return both.lanewise(VectorOperators.LSHL, Short.SIZE)
        .lanewise(VectorOperators.ASHR, Short.SIZE)
        .add(both.lanewise(VectorOperators.ASHR, Short.SIZE));
  }
}
