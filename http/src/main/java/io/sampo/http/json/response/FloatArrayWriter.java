package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/**
 * Writes floats as a JSON array, each with the same digits as {@link Float#toString(float)}. The
 * values of embeddings take a faster path (decision 5).
 */
final class FloatArrayWriter {
  /** Smaller values are written with an exponent. */
  private static final float MIN_PLAIN = 1e-3f;

  /** Enough decimal places to tell apart any floats of the fast path. */
  private static final int PLACES = 11;

  private static final double[] POWERS_OF_TEN = {
    1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11
  };

  /** The most characters of a value and its comma. */
  private static final int MAX_CHARS = 17;

  private static final int VALUES_PER_WRITE = 64;

  private FloatArrayWriter() {}

  /** Writes {@code values[start..end)}, with {@code null} for infinity and NaN. */
  static void write(float[] values, int start, int end, JsonGenerator out) throws IOException {
    var text = new char[Math.min(end - start, VALUES_PER_WRITE) * MAX_CHARS];
    int length = 0;
    out.writeStartArray();
    for (int i = start; i < end; i++) {
      if (length + MAX_CHARS > text.length) {
        out.writeRaw(text, 0, length);
        length = 0;
      }
      if (i > start) {
        text[length++] = ',';
      }
      length = append(values[i], text, length);
    }
    out.writeRaw(text, 0, length);
    out.writeEndArray();
  }

  /** Appends a value at an index, and returns the index after it. */
  static int append(float value, char[] text, int at) {
    float magnitude = Math.abs(value);
    if (magnitude >= MIN_PLAIN && magnitude < 1) {
      text[at] = '-';
      return appendFraction(
          magnitude, text, at + (Float.floatToRawIntBits(value) >>> (Integer.SIZE - 1)));
    }
    var digits = Float.isFinite(value) ? Float.toString(value) : "null";
    digits.getChars(0, digits.length(), text, at);
    return at + digits.length();
  }

  /**
   * Appends the shortest decimal that rounds to the value. The products are exact, because they
   * have at most 52 significant bits, and the midpoints between floats do not become integers.
   */
  private static int appendFraction(float value, char[] text, int at) {
    int bits = Float.floatToRawIntBits(value);
    double scaled = value * POWERS_OF_TEN[PLACES];
    long below = (long) ((scaled + Float.intBitsToFloat(bits - 1) * POWERS_OF_TEN[PLACES]) / 2);
    long highest = (long) ((scaled + Float.intBitsToFloat(bits + 1) * POWERS_OF_TEN[PLACES]) / 2);
    int dropped = 0;
    for (; below / 10 < highest / 10; dropped++) {
      below /= 10;
      highest /= 10;
    }
    long digits = Math.clamp((long) Math.rint(scaled / POWERS_OF_TEN[dropped]), below + 1, highest);
    int end = at + 2 + PLACES - dropped;
    for (int i = end - 1; i > at + 1; i -= 2) {
      int pair = (int) (digits % 100);
      digits /= 100;
      text[i] = (char) ('0' + pair % 10);
      text[i - 1] = (char) ('0' + pair / 10);
    }
    text[at] = '0';
    text[at + 1] = '.';
    return end;
  }
}
