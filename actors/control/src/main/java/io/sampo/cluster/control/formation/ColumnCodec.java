package io.sampo.cluster.control.formation;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.TreeMap;

/**
 * Encodes the changes of a column of numbers: each new value once, with the rows that have it. Few
 * rows are listed by their distances, and many as a bitmap.
 */
final class ColumnCodec {
  private ColumnCodec() {}

  static void writeChanges(ByteArrayOutputStream out, long[] before, long[] after) {
    var changes = new TreeMap<Long, BitSet>();
    for (int row = 0; row < after.length; row++) {
      if (before[row] != after[row]) {
        changes.computeIfAbsent(after[row], _ -> new BitSet()).set(row);
      }
    }
    int bitmapBytes = Math.ceilDiv(after.length, Byte.SIZE);
    writeNumber(out, changes.size());
    changes.forEach((value, rows) -> {
      writeNumber(out, value);
      writeNumber(out, rows.cardinality());
      if (rows.cardinality() > bitmapBytes) {
        out.writeBytes(Arrays.copyOf(rows.toByteArray(), bitmapBytes));
      } else {
        rows.stream().forEach(row -> writeNumber(out, row - rows.previousSetBit(row - 1)));
      }
    });
  }

  /** Returns the changed column, which is {@code before} itself if nothing has changed. */
  static long[] readChanges(ByteBuffer in, long[] before, int size) {
    long values = readNumber(in);
    var after = values == 0 && before.length == size ? before : Arrays.copyOf(before, size);
    var bitmap = new byte[Math.ceilDiv(size, Byte.SIZE)];
    for (; values > 0; values--) {
      long value = readNumber(in);
      long rows = readNumber(in);
      if (rows > bitmap.length) {
        in.get(bitmap);
        BitSet.valueOf(bitmap).stream().forEach(row -> after[row] = value);
      } else {
        for (int row = -1; rows > 0; rows--) {
          row += (int) readNumber(in);
          after[row] = value;
        }
      }
    }
    return after;
  }

  /** Writes a zigzag varint, which is short for numbers near zero. */
  static void writeNumber(ByteArrayOutputStream out, long number) {
    long rest = (number << 1) ^ (number >> 63);
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      out.write((int) rest | 0x80);
    }
    out.write((int) rest);
  }

  static long readNumber(ByteBuffer in) {
    long bits = 0;
    for (int shift = 0, next = -1; next < 0; shift += 7) {
      next = in.get();
      bits |= (next & 0x7FL) << shift;
    }
    return (bits >>> 1) ^ -(bits & 1);
  }
}
