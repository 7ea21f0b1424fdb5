package io.sampo.storage.quantization;

import io.sampo.storage.vector.MemoryFaults;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.util.Arrays;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * SIMD 1-bit kernels. A 16-byte lookup table fills one register, and one shuffle looks up the signs
 * of 16 vectors. This measured four times faster than popcount.
 */
public final class VectorApiSignKernels implements BinaryQuantizedKernels {
  private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
  private static final VectorSpecies<Byte> BYTES = ByteVector.SPECIES_128;
  private static final VectorSpecies<Short> SHORTS = ShortVector.SPECIES_128;

  /** The SIMD species for floats: at most 256 bits, as wider ones do not help on 32 values. */
  private static final VectorSpecies<Float> FLOATS =
      FloatVector.SPECIES_PREFERRED.length() > 8
          ? FloatVector.SPECIES_256
          : FloatVector.SPECIES_PREFERRED;

  /**
   * Maximum total size of the lookup tables, in bytes, for which 16-bit sums cannot overflow. This
   * corresponds to 2,048 dimensions.
   */
  private static final int MAX_TABLES = 8192;

  private static final int LANES = FLOATS.length();
  private static final VectorSpecies<Integer> INTS =
      VectorSpecies.of(int.class, FLOATS.vectorShape());
  private static final VectorSpecies<Short> HALVES =
      VectorSpecies.of(short.class, VectorShape.forBitSize(FLOATS.vectorBitSize() / 2));
  private static final VectorShuffle<Float> BY_4 = rotatedBy(4);
  private static final VectorShuffle<Float> BY_2 = rotatedBy(2);
  private static final VectorShuffle<Float> BY_1 = rotatedBy(1);

  private static VectorShuffle<Float> rotatedBy(int lanes) {
    return VectorShuffle.fromOp(FLOATS, lane -> (lane + lanes) % LANES);
  }

  @Override
  public int estimate(
      BinaryQuantizedQuery query, MemorySegment block, long offset, float middle, float floor) {
    MemoryFaults.expect();
    var isLong = query.tables.length > MAX_TABLES;
    if (isLong) {
      sumLong(query, block, offset + BinaryQuantizedBlockEncoder.BITS);
    } else {
      sum(
          query.tables,
          0,
          query.tables.length,
          block,
          offset + BinaryQuantizedBlockEncoder.BITS,
          query.sums);
    }
    var above = 0;
    for (int place = 0; place != BinaryQuantizedBlockEncoder.BLOCK; place += LANES) {
      var sums =
          isLong
              ? FloatVector.fromArray(FLOATS, query.longSums, place)
              : (FloatVector)
                  ShortVector.fromArray(HALVES, query.sums, place)
                      .convertShape(VectorOperators.S2F, FLOATS, 0);
      var signed = sums.mul(query.step).add(query.offset);
      var at = offset + 4L * place;
      var estimate =
          FloatVector.fromMemorySegment(
                  FLOATS, block, at + BinaryQuantizedBlockEncoder.TIMES, ORDER)
              .mul(signed)
              .add(
                  FloatVector.fromMemorySegment(FLOATS, block, at, ORDER)
                      .mul(query.weight)
                      .add(middle));
      estimate.intoArray(query.estimates, place);
      above |= (int) estimate.compare(VectorOperators.GT, floor).toLong() << place;
    }
    return above;
  }

  @Override
  public float bound(
      BinaryQuantizedQuery query,
      MemorySegment errors,
      long offset,
      float slack,
      float[] bounds,
      int to) {
    MemoryFaults.expect();
    var highest = IntVector.broadcast(INTS, Integer.MIN_VALUE);
    for (int place = 0; place != BinaryQuantizedBlockEncoder.BLOCK; place += LANES) {
      var bound =
          FloatVector.fromMemorySegment(FLOATS, errors, offset + 4L * place, ORDER)
              .mul(slack)
              .add(FloatVector.fromArray(FLOATS, query.estimates, place));
      bound.intoArray(bounds, to + place);
      highest = highest.max(ordered((IntVector) bound.reinterpretShape(INTS, 0)));
    }
    int bits = highest.reduceLanes(VectorOperators.MAX);
    return Float.intBitsToFloat(bits ^ ((bits >> 31) & Integer.MAX_VALUE));
  }

  /**
   * Maps float bits to order-preserving ints, and back. An integer maximum is one AVX2 instruction,
   * whereas Java's NaN rules make the float maximum a dozen.
   */
  private static IntVector ordered(IntVector bits) {
    return bits.lanewise(VectorOperators.ASHR, 31)
        .and(Integer.MAX_VALUE)
        .lanewise(VectorOperators.XOR, bits);
  }

  /**
   * Sums lookup table entries in several passes. Used when the dimension is so high that one pass
   * would overflow the 16-bit sums.
   */
  private static void sumLong(BinaryQuantizedQuery query, MemorySegment block, long offset) {
    Arrays.fill(query.longSums, 0);
    for (int from = 0; from < query.tables.length; from += MAX_TABLES) {
      int to = Math.min(from + MAX_TABLES, query.tables.length);
      sum(query.tables, from, to, block, offset + from, query.sums);
      for (int place = 0; place < BinaryQuantizedBlockEncoder.BLOCK; place++) {
        query.longSums[place] += query.sums[place];
      }
    }
  }

  private static void sum(
      byte[] tables, int from, int to, MemorySegment block, long offset, short[] sums) {
    var even0 = ShortVector.zero(SHORTS);
    var odd0 = even0;
    var even1 = even0;
    var odd1 = even0;
    int table = from;
    long at = offset;
    while (table != to) {
      var signs0 = signs(block, at);
      var signs1 = signs(block, at + 16);
      var signs2 = signs(block, at + 32);
      var signs3 = signs(block, at + 48);
      var table0 = ByteVector.fromArray(BYTES, tables, table);
      var table1 = ByteVector.fromArray(BYTES, tables, table + 16);
      var table2 = ByteVector.fromArray(BYTES, tables, table + 32);
      var table3 = ByteVector.fromArray(BYTES, tables, table + 48);
      var low =
          (ShortVector)
              signs0
                  .selectFrom(table0)
                  .add(signs1.selectFrom(table1))
                  .add(signs2.selectFrom(table2))
                  .add(signs3.selectFrom(table3))
                  .reinterpretShape(SHORTS, 0);
      var high =
          (ShortVector)
              upper(signs0)
                  .selectFrom(table0)
                  .add(upper(signs1).selectFrom(table1))
                  .add(upper(signs2).selectFrom(table2))
                  .add(upper(signs3).selectFrom(table3))
                  .reinterpretShape(SHORTS, 0);
      even0 = even0.add(low.and((short) 255));
      odd0 = odd0.add(low.lanewise(VectorOperators.LSHR, 8));
      even1 = even1.add(high.and((short) 255));
      odd1 = odd1.add(high.lanewise(VectorOperators.LSHR, 8));
      table += 64;
      at += 64;
    }
    even0.intoArray(sums, 0);
    odd0.intoArray(sums, 8);
    even1.intoArray(sums, 16);
    odd1.intoArray(sums, 24);
  }

  private static ByteVector signs(MemorySegment block, long offset) {
    MemoryFaults.expect();
    return ByteVector.fromMemorySegment(BYTES, block, offset, ORDER);
  }

  /** Shifts each byte's high nibble down. The table lookup ignores the bits above it. */
  private static ByteVector upper(ByteVector signs) {
    var shorts = (ShortVector) signs.reinterpretShape(SHORTS, 0);
    return (ByteVector) shorts.lanewise(VectorOperators.LSHR, 4).reinterpretShape(BYTES, 0);
  }

  @Override
  public void encode(
      float[] middle, float[] vector, MemorySegment block, long offset, int place, float[] sums) {
    var zero = FloatVector.zero(FLOATS);
    var squares = zero;
    var absolutes = zero;
    var product = zero;
    var signed = zero;
    var at = offset + BinaryQuantizedBlockEncoder.lane(place);
    var shift = place < 16 ? 0 : 4;
    for (int i = 0; i != middle.length; i += LANES) {
      var centre = FloatVector.fromArray(FLOATS, middle, i);
      var gap = FloatVector.fromArray(FLOATS, vector, i).sub(centre);
      var positive = gap.compare(VectorOperators.GE, zero);
      squares = squares.add(gap.mul(gap));
      absolutes = absolutes.add(gap.abs());
      product = product.add(gap.mul(centre));
      signed = signed.add(centre.neg().blend(centre, positive));
      var signs = positive.toLong();
      for (int four = 0; four < LANES; four += 4, at += 16) {
        BinaryQuantizedBlockEncoder.set(block, at, shift, (int) ((signs >> four) & 15));
      }
    }
    sums[0] = total(squares);
    sums[1] = total(absolutes);
    sums[2] = total(product);
    sums[3] = total(signed);
  }

  /** Adds the lanes in a fixed order. That of {@code reduceLanes} changes when it is compiled. */
  private static float total(FloatVector lanes) {
    var sum = LANES == 8 ? lanes.add(lanes.rearrange(BY_4)) : lanes;
    sum = sum.add(sum.rearrange(BY_2));
    return sum.add(sum.rearrange(BY_1)).lane(0);
  }

  @Override
  public void butterfly(float[] numbers, int count, int half) {
    for (int start = 0; start < count; start += 2 * half) {
      for (int i = start; i < start + half; i += LANES) {
        var a = FloatVector.fromArray(FLOATS, numbers, i);
        var b = FloatVector.fromArray(FLOATS, numbers, i + half);
        a.add(b).intoArray(numbers, i);
        a.sub(b).intoArray(numbers, i + half);
      }
    }
  }
}
