package io.sampo.storage.segment;

import io.sampo.storage.quantization.Rotation;
import io.sampo.storage.quantization.SignTable;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.BooleanSupplier;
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

  /**
   * A search gives one of so many parts of the time that it is allowed: 60 ms of the usual minute.
   * In a JVM that has just started, a code takes many times as long as later.
   */
  private static final int PARTS_OF_TIME = 1000;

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
        : extend(bound, Integer.MAX_VALUE, () -> false).table();
  }

  /**
   * Makes some codes for a search, and tells whether all below {@code bound} are there.
   *
   * @param worthNanos what they may cost in optimised code
   * @param deadline the search's; only a small part of its time goes into codes
   */
  boolean catchUp(int bound, long worthNanos, Deadline deadline) {
    var codes = known;
    if (codes != null && codes.count() >= bound) {
      return true;
    }
    long worth = worthNanos / ((long) NANOS_PER_DIMENSION * dimension);
    long untilNanos = System.nanoTime() + deadline.allowed().toNanos() / PARTS_OF_TIME;
    BooleanSupplier isLate = () -> System.nanoTime() - untilNanos >= 0;
    return extend(bound, Math.clamp(worth, LEAST_STEP, Integer.MAX_VALUE), isLate).count() >= bound;
  }

  private synchronized Known extend(int bound, int most, BooleanSupplier isLate) {
    var old = known;
    if (old != null && old.count() >= bound) {
      return old;
    }
    var table = old == null ? first(bound) : room(old, bound);
    var writer = new SignTable.Writer(table, distance);
    int from = old == null ? 0 : old.count();
    int to = from + Math.min(most, bound - from);
    int row = from;
    do {
      writer.put(row, vectors.apply(row));
      row++;
    } while (row < to && ((row - from) % LEAST_STEP != 0 || !isLate.getAsBoolean()));
    var extended = new Known(table, row);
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
