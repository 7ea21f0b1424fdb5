package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.storage.payload.AsciiText;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Writes floats as a JSON array, each with the same digits as {@link Float#toString(float)}. The
 * values of embeddings take a faster path (decision 5).
 */
final class FloatArrayWriter {
  /** Smaller values are written with an exponent. */
  private static final float MIN_PLAIN = 1e-3f;

  /** Enough decimal places to tell apart any floats of the fast path. */
  private static final int PLACES = 10;

  private static final double SCALE = 1e10;
  private static final int EIGHT_DIGITS = 100_000_000;
  private static final int MANTISSA_BITS = 23;

  /**
   * The largest power of ten, in units of the last place, that does not exceed the distance between
   * two floats. The index is the negated binary exponent.
   */
  private static final double[] STEPS = {0, 100, 100, 100, 10, 10, 10, 1, 1, 1, 1};

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** The most characters of a value and its comma. */
  private static final int MAX_CHARS = 17;

  private static final int VALUES_PER_WRITE = 64;

  private FloatArrayWriter() {}

  /** Writes {@code values[start..end)}, with {@code null} for infinity and NaN. */
  static void write(float[] values, int start, int end, JsonGenerator out) throws IOException {
    var text = new byte[Math.min(end - start, VALUES_PER_WRITE) * MAX_CHARS];
    int length = 0;
    out.writeStartArray();
    for (int i = start; i < end; i++) {
      if (length + MAX_CHARS > text.length) {
        out.writeRaw(new AsciiText(text, 0, length));
        length = 0;
      }
      if (i > start) {
        text[length++] = ',';
      }
      length = append(values[i], text, length);
    }
    out.writeRaw(new AsciiText(text, 0, length));
    out.writeEndArray();
  }

  /** Appends a value at an index, and returns the index after it. May overwrite the next bytes. */
  static int append(float value, byte[] text, int at) {
    float magnitude = Math.abs(value);
    if (magnitude >= MIN_PLAIN && magnitude < 1) {
      text[at] = '-';
      int sign = Float.floatToRawIntBits(value) >>> (Integer.SIZE - 1);
      return appendFraction(shortestDigits(magnitude), text, at + sign);
    }
    var digits = Float.isFinite(value) ? Float.toString(value) : "null";
    System.arraycopy(digits.getBytes(StandardCharsets.US_ASCII), 0, text, at, digits.length());
    return at + digits.length();
  }

  /**
   * Returns the ten decimal places of the shortest decimal that rounds to the value. The interval
   * that rounds to it holds at most one multiple of ten steps, and otherwise the nearest multiple
   * of one step. The products are exact, because they have at most 52 significant bits, and the
   * midpoints between floats do not become integers.
   */
  private static long shortestDigits(float value) {
    int bits = Float.floatToRawIntBits(value);
    double step = STEPS[Float.MAX_EXPONENT - (bits >>> MANTISSA_BITS)];
    double scaled = value * SCALE;
    double low = (scaled + Float.intBitsToFloat(bits - 1) * SCALE) / 2;
    double high = (scaled + Float.intBitsToFloat(bits + 1) * SCALE) / 2;
    double coarse = Math.floor(high / (10 * step)) * (10 * step);
    long fine = (long) (Math.rint(scaled / step) * step);
    // A branch here would be mispredicted for every third value.
    long isInside = Double.doubleToRawLongBits(low - coarse) >> (Long.SIZE - 1);
    return fine + (((long) coarse - fine) & isInside);
  }

  /** Appends "0." and the decimal places, without trailing zeros. */
  private static int appendFraction(long places, byte[] text, int at) {
    int head = (int) (places / EIGHT_DIGITS);
    long tail = splitDigits(places - (long) head * EIGHT_DIGITS);
    text[at] = '0';
    text[at + 1] = '.';
    text[at + 2] = (byte) ('0' + head / 10);
    text[at + 3] = (byte) ('0' + head % 10);
    LONGS.set(text, at + 4, tail | 0x3030_3030_3030_3030L);
    int zeros = Long.numberOfLeadingZeros(tail) / Byte.SIZE + (tail == 0 && head % 10 == 0 ? 1 : 0);
    return at + 2 + PLACES - zeros;
  }

  /**
   * Returns the eight decimal digits of a number in one byte each, the first in the lowest. Each
   * stage divides all its lanes at once, by multiplying with a reciprocal.
   */
  private static long splitDigits(long number) {
    long fours = number / 10_000 | (number % 10_000) << 32;
    long hundreds = ((fours * 10_486) >>> 20) & 0x7F_0000_007FL;
    long twos = hundreds | (fours - 100 * hundreds) << 16;
    long tens = ((twos * 103) >>> 10) & 0x000F_000F_000F_000FL;
    return tens | (twos - 10 * tens) << 8;
  }
}
