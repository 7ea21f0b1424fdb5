package io.sampo.node.cli.rows;

import com.fasterxml.jackson.core.io.NumberOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Writes vectors as JSON with nine significant digits, which identify any float. Finding the
 * shortest digits, as Jackson does, takes longer than all other work of a load.
 */
final class VectorFormatter {
  /** Fits a sign, "0.", five zeros, nine digits and a comma. */
  private static final int MAX_NUMBER_BYTES = 18;

  /** By the zeros after the point, the factor that moves nine digits before it. */
  private static final double[] SCALES = {1e9, 1e10, 1e11, 1e12, 1e13, 1e14};

  private static final int EIGHT_DIGITS = 100_000_000;
  private static final long EIGHT_ZEROS = 0x3030303030303030L;

  private VectorFormatter() {}

  /** Writes finite numbers as a JSON array. */
  static void write(float[] values, OutputStream out) throws IOException {
    var text =
        ByteBuffer.allocate(2 + MAX_NUMBER_BYTES * values.length).order(ByteOrder.LITTLE_ENDIAN);
    int end = 0;
    for (float value : values) {
      text.put(end, (byte) ',');
      end = put(value, text, end + 1);
    }
    end = Math.max(end, 1);
    text.put(0, (byte) '[').put(end, (byte) ']');
    out.write(text.array(), 0, end + 1);
  }

  /** Returns the end of the number. Bytes after it may be overwritten. */
  private static int put(float value, ByteBuffer text, int start) {
    double size = Math.abs(value);
    if (size < 1e-6 || size >= 10) {
      var shortest =
          NumberOutput.toString(value, /* useFastWriter= */ true)
              .getBytes(StandardCharsets.US_ASCII);
      text.put(start, shortest);
      return start + shortest.length;
    }
    text.put(start, (byte) '-');
    int at = start + (Float.floatToRawIntBits(value) >>> 31);
    // No float is so close below a power of ten that it would round up to ten digits.
    int digits;
    if (size >= 1) {
      digits = (int) (size * EIGHT_DIGITS + 0.5);
      text.put(at, (byte) ('0' + digits / EIGHT_DIGITS)).put(at + 1, (byte) '.');
      at += 2;
    } else {
      int zeros =
          below(size, 1e-1)
              + below(size, 1e-2)
              + below(size, 1e-3)
              + below(size, 1e-4)
              + below(size, 1e-5);
      digits = (int) (size * SCALES[zeros] + 0.5);
      text.putLong(at, EIGHT_ZEROS)
          .put(at + 1, (byte) '.')
          .put(at + 2 + zeros, (byte) ('0' + digits / EIGHT_DIGITS));
      at += 3 + zeros;
    }
    text.putLong(at, ascii(digits % EIGHT_DIGITS));
    return at + Long.BYTES;
  }

  /** Returns 1 or 0 without a branch, which the processor could not predict. */
  private static int below(double size, double limit) {
    return (int) (Double.doubleToRawLongBits(size - limit) >>> 63);
  }

  /**
   * Returns eight digits, the first in the lowest byte. Each step divides all parts at once, by
   * multiplying.
   */
  private static long ascii(int number) {
    long fours = (number / 10_000) | ((long) (number % 10_000) << 32);
    long hundreds = ((fours * 10_486) >>> 20) & 0x0000007F0000007FL;
    long pairs = hundreds | ((fours - 100 * hundreds) << 16);
    long tens = ((pairs * 103) >>> 10) & 0x000F000F000F000FL;
    return tens | ((pairs - 10 * tens) << 8) | EIGHT_ZEROS;
  }
}
