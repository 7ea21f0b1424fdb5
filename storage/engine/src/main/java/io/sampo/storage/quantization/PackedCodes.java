package io.sampo.storage.quantization;

import static io.sampo.storage.quantization.BinaryQuantizedBlockEncoder.BITS;
import static io.sampo.storage.quantization.BinaryQuantizedBlockEncoder.BLOCK;
import static io.sampo.storage.quantization.BinaryQuantizedBlockEncoder.TIMES;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import java.lang.foreign.Arena;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The 1-bit codes of some rows of a table, copied into full blocks. A scan of scattered rows
 * otherwise reads a block of 32 codes for each. Thread-safe.
 */
public final class PackedCodes {
  /** The bytes that hold four signs of each row of a block. */
  private static final int GROUP_BYTES = BLOCK / 2;

  private static final int CACHE_LINE_BYTES = 64;

  private final BinaryQuantizedVectorTable source;
  private final BinaryQuantizedVectorTable table;
  private final int[] rows;
  private final ReentrantLock copying = new ReentrantLock();
  private volatile int copied;

  /** Allocates room for the codes of these ascending rows, and copies none yet. */
  public PackedCodes(BinaryQuantizedVectorTable source, int[] rows) {
    this.source = source;
    this.rows = rows;
    long bytes = BinaryQuantizedVectorTable.bytes(rows.length, source.space().size());
    table =
        new BinaryQuantizedVectorTable(
            Arena.ofAuto().allocate(bytes, CACHE_LINE_BYTES), source.space());
  }

  /** Returns the memory that the codes of this many rows take. */
  public static long bytes(BinaryQuantizedVectorTable source, int rows) {
    return BinaryQuantizedVectorTable.bytes(rows, source.space().size())
        + (long) rows * Integer.BYTES;
  }

  /** Copies more codes unless another thread is doing so, and returns true once all are copied. */
  public boolean copy(long maxRows) {
    if (copied < rows.length && copying.tryLock()) {
      try {
        int end = (int) Math.min(rows.length, copied + maxRows);
        for (int index = copied; index < end; index++) {
          copyCode(rows[index], index);
        }
        copied = end;
      } finally {
        copying.unlock();
      }
    }
    return copied == rows.length;
  }

  private void copyCode(int row, int index) {
    long from = source.offset(row);
    long to = table.offset(index);
    int fromPlace = row % BLOCK;
    int toPlace = index % BLOCK;
    long errors = BinaryQuantizedBlockEncoder.bytes(source.space().size());
    for (long factors : new long[] {0, TIMES, errors}) {
      int bits = source.memory().get(JAVA_INT_UNALIGNED, from + factors + 4L * fromPlace);
      table.memory().set(JAVA_INT_UNALIGNED, to + factors + 4L * toPlace, bits);
    }
    long fromLane = from + BinaryQuantizedBlockEncoder.lane(fromPlace);
    long toLane = to + BinaryQuantizedBlockEncoder.lane(toPlace);
    int fromShift = fromPlace / GROUP_BYTES * 4;
    int toShift = toPlace / GROUP_BYTES * 4;
    for (long group = BITS; group < errors; group += GROUP_BYTES) {
      int signs = (source.memory().get(JAVA_BYTE, fromLane + group) >> fromShift) & 15;
      BinaryQuantizedBlockEncoder.set(table.memory(), toLane + group, toShift, signs);
    }
  }

  /** Returns the codes, which may be read once {@link #copy} has returned true. */
  public BinaryQuantizedVectorTable table() {
    return table;
  }

  public int size() {
    return rows.length;
  }

  /** Returns the row whose code is at this index of the table. */
  public int row(int index) {
    return rows[index];
  }
}
