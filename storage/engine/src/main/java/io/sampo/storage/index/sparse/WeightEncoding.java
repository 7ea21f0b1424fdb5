package io.sampo.storage.index.sparse;

import static io.sampo.storage.io.LittleEndian.FLOAT;
import static io.sampo.storage.io.LittleEndian.SHORT;

import io.sampo.storage.schema.Datatype;
import io.sampo.storage.vector.VectorLimits;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link PostingsFile} stores the weights of a posting list. The file name's suffix
 * identifies the encoding.
 */
public enum WeightEncoding {
  FLOAT32(""),
  /** Weights beyond the range of float16 are clamped. */
  FLOAT16("-float16"),
  /**
   * Quantizes each weight to one byte. The posting list ends with two floats for decoding: the
   * minimum weight and the step size.
   */
  UINT8("-uint8");

  private static final float MAX_FLOAT16 = 65_504;
  private static final int MAX_LEVEL = 255;

  /** A weight this far above the others is clamped, because they would all round to one level. */
  private static final double OUTLIER_RATIO = 1024;

  private final String suffix;

  WeightEncoding(String suffix) {
    this.suffix = suffix;
  }

  public static WeightEncoding of(@Nullable Datatype datatype) {
    if (datatype == Datatype.FLOAT16) {
      return FLOAT16;
    }
    return datatype == Datatype.UINT8 ? UINT8 : FLOAT32;
  }

  public String fileSuffix() {
    return suffix;
  }

  /** Returns the size of a posting list: its rows and weights. */
  long listBytes(long count) {
    return count * Integer.BYTES + forList(count).weightBytes(count);
  }

  /**
   * Returns the encoding for a posting list of {@code count} weights. Falls back to float32 if the
   * list is too short for this encoding to save space.
   */
  WeightEncoding forList(long count) {
    return weightBytes(count) < FLOAT32.weightBytes(count) ? this : FLOAT32;
  }

  private long weightBytes(long count) {
    return switch (this) {
      case FLOAT32 -> count * Float.BYTES;
      case FLOAT16 -> count * Short.BYTES;
      case UINT8 -> count + 2 * Float.BYTES;
    };
  }

  /** Converts float32 weights in place. */
  void encode(MemorySegment weights, int count) {
    switch (this) {
      case FLOAT32 -> {}
      case FLOAT16 -> {
        for (int i = 0; i < count; i++) {
          float weight = Math.clamp(weights.getAtIndex(FLOAT, i), -MAX_FLOAT16, MAX_FLOAT16);
          weights.setAtIndex(SHORT, i, Float.floatToFloat16(weight));
        }
      }
      case UINT8 -> quantize(weights, count);
    }
  }

  private static void quantize(MemorySegment weights, int count) {
    Supplier<DoubleStream> all =
        () -> IntStream.range(0, count).mapToDouble(i -> weights.getAtIndex(FLOAT, i));
    double bound = VectorLimits.outlierBound(all.get().map(Math::abs), OUTLIER_RATIO);
    var range = all.get().filter(weight -> Math.abs(weight) <= bound).summaryStatistics();
    double step = (range.getMax() - range.getMin()) / MAX_LEVEL;
    for (int i = 0; i < count; i++) {
      long level =
          step == 0 ? 0 : Math.round((weights.getAtIndex(FLOAT, i) - range.getMin()) / step);
      weights.set(ValueLayout.JAVA_BYTE, i, (byte) Math.clamp(level, 0, MAX_LEVEL));
    }
    weights.set(FLOAT, count, (float) range.getMin());
    weights.set(FLOAT, (long) count + Float.BYTES, (float) step);
  }

  /** Reads one of the {@code count} weights that start at {@code offset}. */
  float decode(MemorySegment memory, long offset, int count, long position) {
    if (this == FLOAT32) {
      return memory.get(FLOAT, offset + position * Float.BYTES);
    }
    if (this == FLOAT16) {
      return Float.float16ToFloat(memory.get(SHORT, offset + position * Short.BYTES));
    }
    int level = Byte.toUnsignedInt(memory.get(ValueLayout.JAVA_BYTE, offset + position));
    return memory.get(FLOAT, offset + count)
        + level * memory.get(FLOAT, offset + count + Float.BYTES);
  }
}
