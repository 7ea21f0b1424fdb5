package io.sampo.storage.segment.scoring;

import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.PreQuantizationVectorTransform;
import io.sampo.storage.quantization.QuantizationTrainingSample;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * In-memory binary-quantized vectors (1-bit codes) for a segment without a graph. Computed lazily,
 * at about a microsecond per vector, and extended as the segment grows. Thread-safe.
 */
public final class LazyBinaryQuantizedVectors {

  private static final int NANOS_PER_DIMENSION = 4;
  private static final int MIN_BATCH = 64;

  /**
   * The first searches of a segment scan it exactly. Quantizing costs about ten such scans, and a
   * replica that has just opened may close again after a few requests.
   */
  static final int SEARCHES_BEFORE_QUANTIZING = 3;

  /**
   * Limits the time that a search spends quantizing vectors to 1/1000 of its timeout, 60 ms by
   * default. The limit matters before JIT compilation, when quantizing is many times slower.
   */
  private static final int TIMEOUT_DIVISOR = 1000;

  private final int dimension;
  private final Distance distance;
  private final IntFunction<float[]> vectors;
  private final AtomicLong searches = new AtomicLong();
  private volatile @Nullable Known known;

  private record Known(BinaryQuantizedVectorTable table, int count) {}

  /** Creates an empty cache; {@code vectors} returns the preprocessed vector at an index. */
  public LazyBinaryQuantizedVectors(
      int dimension, Distance distance, IntFunction<float[]> vectors) {
    this.dimension = dimension;
    this.distance = distance;
    this.vectors = vectors;
  }

  /**
   * Returns a table of binary-quantized vectors that covers at least the first {@code bound}
   * vectors. {@code bound} must be at least 1.
   */
  public BinaryQuantizedVectorTable upTo(int bound) {
    var codes = known;
    return codes != null && codes.count() >= bound
        ? codes.table()
        : extend(bound, Integer.MAX_VALUE, () -> false).table();
  }

  /**
   * Quantizes more vectors within a time budget. Returns true if the first {@code bound} are done.
   *
   * @param worthNanos the budget, assuming JIT-compiled code
   * @param deadline the search's deadline, of which this uses a small fraction
   */
  public boolean catchUp(int bound, long worthNanos, Deadline deadline) {
    long count = searches.incrementAndGet();
    if (covers(bound)) {
      return true;
    }
    if (known == null && count <= SEARCHES_BEFORE_QUANTIZING) {
      return false;
    }
    long worth = worthNanos / ((long) NANOS_PER_DIMENSION * dimension);
    long untilNanos = System.nanoTime() + deadline.allowed().toNanos() / TIMEOUT_DIVISOR;
    BooleanSupplier isLate = () -> System.nanoTime() - untilNanos >= 0;
    return extend(bound, Math.clamp(worth, MIN_BATCH, Integer.MAX_VALUE), isLate).count() >= bound;
  }

  /** Returns how many searches have asked for the codes with {@link #catchUp}. */
  public long searches() {
    return searches.get();
  }

  /** Returns true if the first {@code bound} vectors are quantized. */
  public boolean covers(int bound) {
    var codes = known;
    return codes != null && codes.count() >= bound;
  }

  private synchronized Known extend(int bound, int most, BooleanSupplier isLate) {
    var old = known;
    if (old != null && old.count() >= bound) {
      return old;
    }
    var table = old == null ? first(bound) : room(old, bound);
    var writer = new BinaryQuantizedVectorTable.Writer(table);
    int from = old == null ? 0 : old.count();
    int to = from + Math.min(most, bound - from);
    int row = from;
    do {
      writer.put(row, vectors.apply(row));
      row++;
    } while (row < to && ((row - from) % MIN_BATCH != 0 || !isLate.getAsBoolean()));
    var extended = new Known(table, row);
    known = extended;
    return extended;
  }

  private BinaryQuantizedVectorTable first(int bound) {
    var sample = QuantizationTrainingSample.evenlySpaced(bound, vectors);
    var space = PreQuantizationVectorTransform.fitting(distance, sample, sample.maxLength());
    return new BinaryQuantizedVectorTable(allocate(bound, space), space);
  }

  private static MemorySegment allocate(int rows, PreQuantizationVectorTransform space) {
    return Arena.ofAuto()
        .allocate(BinaryQuantizedVectorTable.bytes(rows, space.size()), Long.BYTES);
  }

  private static BinaryQuantizedVectorTable room(Known old, int bound) {
    var table = old.table();
    if (BinaryQuantizedVectorTable.bytes(bound, table.space().size())
        <= table.memory().byteSize()) {
      return table;
    }
    var larger = allocate(Math.max(bound + bound / 2, 2 * old.count()), table.space());
    MemorySegment.copy(table.memory(), 0, larger, 0, table.memory().byteSize());
    return new BinaryQuantizedVectorTable(larger, table.space());
  }
}
