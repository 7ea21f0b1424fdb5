package io.sampo.storage.segment;

import io.sampo.storage.quantization.Rotation;
import io.sampo.storage.quantization.SignTable;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Codes of the vectors of a segment that has no graph: made when first asked for, about a
 * microsecond each, and extended when vectors have come. Any thread.
 */
final class RowCodes {
  /** Vectors whose mean the codes lie around. */
  private static final int SAMPLE = 512;

  private static final int NANOS_PER_DIMENSION = 4;
  private static final int LEAST_STEP = 64;

  private final int dimension;
  private final Distance distance;
  private final IntFunction<float[]> vectors;
  private volatile @Nullable Known known;

  private record Known(SignTable table, int count) {}

  /**
   * @param vectors each of them by its number, as it is compared
   */
  RowCodes(int dimension, Distance distance, IntFunction<float[]> vectors) {
    this.dimension = dimension;
    this.distance = distance;
    this.vectors = vectors;
  }

  /** Codes of at least the vectors below {@code bound}, of which there is at least one. */
  SignTable upTo(int bound) {
    var codes = known;
    return codes != null && codes.count() >= bound
        ? codes.table()
        : extend(bound, Integer.MAX_VALUE).table();
  }

  /** Makes codes for about that long, and tells whether all below {@code bound} are there. */
  boolean catchUp(int bound, long nanos) {
    var codes = known;
    int most =
        Math.clamp(nanos / ((long) NANOS_PER_DIMENSION * dimension), LEAST_STEP, Integer.MAX_VALUE);
    return (codes != null && codes.count() >= bound) || extend(bound, most).count() >= bound;
  }

  private synchronized Known extend(int bound, int most) {
    var old = known;
    if (old != null && old.count() >= bound) {
      return old;
    }
    var table = old == null ? first(bound) : room(old, bound);
    var writer = new SignTable.Writer(table, distance);
    int from = old == null ? 0 : old.count();
    int to = from + Math.min(most, bound - from);
    for (int row = from; row < to; row++) {
      writer.put(row, vectors.apply(row));
    }
    var extended = new Known(table, to);
    known = extended;
    return extended;
  }

  private SignTable first(int bound) {
    var mean = new float[dimension];
    int count = Math.min(bound, SAMPLE);
    for (int i = 0; i < count; i++) {
      var vector = vectors.apply((int) ((long) i * bound / count));
      for (int j = 0; j < mean.length; j++) {
        mean[j] += vector[j] / count;
      }
    }
    var memory = Arena.ofAuto().allocate((long) mean.length * Float.BYTES, Float.BYTES);
    MemorySegment.copy(mean, 0, memory, ValueLayout.JAVA_FLOAT, 0, mean.length);
    var rotation = new Rotation(mean.length);
    return SignTable.around(
        allocate(bound, rotation), rotation, new VectorRows(memory, mean.length, distance));
  }

  private static MemorySegment allocate(int rows, Rotation rotation) {
    return Arena.ofAuto().allocate(SignTable.bytes(rows, rotation.size()), Long.BYTES);
  }

  /** The same table, in a larger place if it has to be; views of the old one stay true. */
  private static SignTable room(Known old, int bound) {
    var table = old.table();
    if (SignTable.bytes(bound, table.rotation().size()) <= table.memory().byteSize()) {
      return table;
    }
    var larger = allocate(Math.max(bound + bound / 2, 2 * old.count()), table.rotation());
    MemorySegment.copy(table.memory(), 0, larger, 0, table.memory().byteSize());
    return new SignTable(larger, table.rotation(), table.middle());
  }
}
