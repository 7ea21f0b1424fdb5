package io.sampo.storage.index.column;

import static io.sampo.storage.io.LittleEndian.LONG;

import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A read-only sequence of longs in an array or a mapped file. Every access is bounds-checked, so an
 * index from a damaged file throws {@link IndexOutOfBoundsException}. Thread-safe.
 */
public final class Longs {

  private final long @Nullable [] array;
  private final MemorySegment mapped;
  private final int size;

  private Longs(long @Nullable [] array, MemorySegment mapped, int size) {
    this.array = array;
    this.mapped = mapped;
    this.size = size;
  }

  /** Wraps the first {@code size} values of an array, which must not change afterwards. */
  public static Longs of(long[] array, int size) {
    return new Longs(array, MemorySegment.NULL, size);
  }

  public static Longs of(MemorySegment mapped) {
    return new Longs(null, mapped, Math.toIntExact(mapped.byteSize() / Long.BYTES));
  }

  public int size() {
    return size;
  }

  public long get(int index) {
    return array != null ? array[index] : mapped.getAtIndex(LONG, index);
  }

  /**
   * Copies a range of values to the start of an array. Scans use this to avoid a bounds check per
   * value.
   */
  public void copy(int from, long[] into, int count) {
    if (array != null) {
      System.arraycopy(array, from, into, 0, count);
    } else {
      MemorySegment.copy(mapped, LONG, (long) from * Long.BYTES, into, 0, count);
    }
  }

  /** Returns the index of the first value that is at least {@code value}. Values must ascend. */
  public int lowerBound(long value) {
    return lowerBound(value, 0, size);
  }

  /** Does the same within the indexes {@code [from, to)}. */
  public int lowerBound(long value, int from, int to) {
    int low = from;
    int high = to;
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
}
