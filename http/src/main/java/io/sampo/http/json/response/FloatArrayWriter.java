package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.storage.payload.AsciiText;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * Writes floats as a JSON array, each with the same digits as {@link Float#toString(float)}. The
 * values of embeddings take a faster path (decision 5).
 */
final class FloatArrayWriter {
  /** Smaller values are written with an exponent. */
  private static final float MIN_PLAIN = 1e-3f;

  /** Enough decimal places to tell apart any floats of the fast path. */
  private static final int PLACES = 10;

  private static final int EIGHT_DIGITS = 100_000_000;
  private static final int MANTISSA_BITS = 23;

  /**
   * The largest power of ten, in units of the last place, that does not exceed the distance between
   * two floats. The index is the negated binary exponent; the fast path has 1 to 10.
   */
  private static final int[] STEPS = {1, 100, 100, 100, 10, 10, 10, 1, 1, 1, 1, 1, 1, 1, 1, 1};

  /** How many times ten such steps fit in 1. */
  private static final int[] SCALES =
      IntStream.of(STEPS).map(step -> 1_000_000_000 / step).toArray();

  /** The four decimal digits of each number in one byte each, the first in the lowest. */
  private static final int[] DIGITS =
      IntStream.range(0, 10_000)
          .map(n -> n / 1000 | (n / 100 % 10) << 8 | (n / 10 % 10) << 16 | (n % 10) << 24)
          .toArray();

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** The most characters of a value and its comma. */
  private static final int MAX_CHARS = 17;

  private static final int VALUES_PER_WRITE = 64;

  private FloatArrayWriter() {}

  /** Writes {@code values[start..end)}, with {@code null} for infinity and NaN. */
  static void write(float[] values, int start, int end, JsonGenerator out) throws IOException {
    var text = new byte[Math.min(end - start, VALUES_PER_WRITE) * MAX_CHARS];
    var places = new long[VALUES_PER_WRITE];
    out.writeStartArray();
    for (int from = start; from < end; from += VALUES_PER_WRITE) {
      int count = Math.min(end - from, VALUES_PER_WRITE);
      int length = print(values, from, count, places, text);
      out.writeRaw(new AsciiText(text, 0, from + count < end ? length : length - 1));
    }
    out.writeEndArray();
  }

  /**
   * Prints values with a comma after each, and returns the length. The processor overlaps the
   * iterations of two short loops better than those of a long one.
   */
  static int print(float[] values, int from, int count, long[] places, byte[] text) {
    for (int i = 0; i < count; i++) {
      places[i] = shortestDigits(Float.floatToRawIntBits(values[from + i]));
    }
    int at = 0;
    for (int i = 0; i < count; i++) {
      float value = values[from + i];
      if (Math.abs(value) >= MIN_PLAIN && Math.abs(value) < 1) {
        text[at] = '-';
        int sign = Float.floatToRawIntBits(value) >>> (Integer.SIZE - 1);
        at = appendFraction(places[i], text, at + sign);
      } else {
        var digits = Float.isFinite(value) ? Float.toString(value) : "null";
        System.arraycopy(digits.getBytes(StandardCharsets.US_ASCII), 0, text, at, digits.length());
        at += digits.length();
      }
      text[at++] = ',';
    }
    return at;
  }

  /**
   * Returns the ten decimal places of the shortest decimal that rounds to a float of the fast path.
   * The interval that rounds to it holds at most one multiple of ten steps, and otherwise the
   * nearest multiple of one step. The products are exact, and the midpoints between floats do not
   * become integers.
   */
  private static long shortestDigits(int bits) {
    int exponent = (Float.MAX_EXPONENT - (bits >>> MANTISSA_BITS)) & (STEPS.length - 1);
    int shift = MANTISSA_BITS + exponent;
    long width = SCALES[exponent];
    long scaled = ((bits & 0x7F_FFFF) | 1 << MANTISSA_BITS) * width;
    long high = scaled + (width >> 1);
    long coarse = high >>> shift;
    long isOdd = ((10 * scaled) >>> shift) & 1; // a tie goes to the even digit
    long fine = (10 * scaled + (1L << (shift - 1)) - 1 + isOdd) >>> shift;
    // A branch here would be mispredicted for every third value.
    long isInside = (high - width - (coarse << shift)) >> (Long.SIZE - 1);
    return (fine + ((10 * coarse - fine) & isInside)) * STEPS[exponent];
  }

  /** Appends "0." and the decimal places, without trailing zeros. May overwrite the next bytes. */
  private static int appendFraction(long places, byte[] text, int at) {
    int head = (int) (places / EIGHT_DIGITS);
    int rest = (int) (places - (long) head * EIGHT_DIGITS);
    long tail = DIGITS[rest / 10_000] | (long) DIGITS[rest % 10_000] << Integer.SIZE;
    LONGS.set(text, at, DIGITS[head] | 0x3030_2E30L);
    LONGS.set(text, at + 4, tail | 0x3030_3030_3030_3030L);
    int zeros = Long.numberOfLeadingZeros(tail) / Byte.SIZE + (tail == 0 && head % 10 == 0 ? 1 : 0);
    return at + 2 + PLACES - zeros;
  }
}
