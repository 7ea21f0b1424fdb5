package io.sampo.storage.index.column;

import static io.sampo.storage.io.LittleEndian.INT;

import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A read-only sequence of ints in an array or a mapped file. Every access is bounds-checked, so an
 * index from a damaged file throws {@link IndexOutOfBoundsException}. Thread-safe.
 */
public final class Ints {

  private final int @Nullable [] array;
  private final MemorySegment mapped;
  private final int size;

  private Ints(int @Nullable [] array, MemorySegment mapped, int size) {
    this.array = array;
    this.mapped = mapped;
    this.size = size;
  }

  /** Wraps the first {@code size} values of an array, which must not change afterwards. */
  public static Ints of(int[] array, int size) {
    return new Ints(array, MemorySegment.NULL, size);
  }

  public static Ints of(MemorySegment mapped) {
    return new Ints(null, mapped, Math.toIntExact(mapped.byteSize() / Integer.BYTES));
  }

  public int size() {
    return size;
  }

  public int get(int index) {
    return array != null ? array[index] : mapped.getAtIndex(INT, index);
  }

  /**
   * Copies a range of values to the start of an array. Scans use this to avoid a bounds check per
   * value.
   */
  public void copy(int from, int[] into, int count) {
    if (array != null) {
      System.arraycopy(array, from, into, 0, count);
    } else {
      MemorySegment.copy(mapped, INT, (long) from * Integer.BYTES, into, 0, count);
    }
  }

  /** Returns the index of the first value that is at least {@code value}. Values must ascend. */
  public int lowerBound(int value) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (get(middle) < value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns true if no value is less than the one before it. */
  public boolean isSorted() {
    return IntStream.range(1, size).allMatch(i -> get(i - 1) <= get(i));
  }

  /** Returns true if all values are in {@code [from, to)}. */
  public boolean isWithin(int from, int to) {
    return IntStream.range(0, size).map(this::get).allMatch(value -> value >= from && value < to);
  }
}
