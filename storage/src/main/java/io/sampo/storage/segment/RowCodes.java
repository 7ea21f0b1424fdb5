package io.sampo.storage.segment;

import io.sampo.storage.quantization.CodeSpace;
import io.sampo.storage.quantization.SignTable;
import io.sampo.storage.quantization.VectorSample;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Codes of the vectors of a segment that has no graph: made when first asked for, about a
 * microsecond each, and extended when vectors have come. Any thread.
 */
final class RowCodes {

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
    var writer = new SignTable.Writer(table);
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
    int count = Math.min(bound, VectorSample.size(dimension));
    var sample =
        new VectorSample(
            IntStream.range(0, count)
                .mapToObj(i -> vectors.apply((int) ((long) i * bound / count)))
                .toList());
    var space = CodeSpace.fitting(distance, sample, sample.maxLength());
    return new SignTable(allocate(bound, space), space);
  }

  private static MemorySegment allocate(int rows, CodeSpace space) {
    return Arena.ofAuto().allocate(SignTable.bytes(rows, space.size()), Long.BYTES);
  }

  /** The same table, in a larger place if it has to be; views of the old one stay true. */
  private static SignTable room(Known old, int bound) {
    var table = old.table();
    if (SignTable.bytes(bound, table.space().size()) <= table.memory().byteSize()) {
      return table;
    }
    var larger = allocate(Math.max(bound + bound / 2, 2 * old.count()), table.space());
    MemorySegment.copy(table.memory(), 0, larger, 0, table.memory().byteSize());
    return new SignTable(larger, table.space());
  }
}
