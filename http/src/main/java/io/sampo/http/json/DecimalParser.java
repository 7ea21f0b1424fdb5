package io.sampo.http.json;

import com.fasterxml.jackson.core.io.NumberInput;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts well-formed JSON numbers to correctly rounded binary numbers.
 *
 * <p>{@link #toFloat} takes the first 18 significant digits as an integer w and computes w × 10^e
 * in double precision, for |e| ≤ 22. The dropped digits, the conversion of w, the power from the
 * table and the multiplication each add an error of at most half an ulp, so the total is below four
 * ulps. Rounding this to a float is correct unless a midpoint between two floats is within that
 * distance. In that case, about once in 2^25, the JDK's parser is used.
 */
final class DecimalParser {
  /** Any decimal number with this many digits fits in a long. */
  static final int MAX_DIGITS = 18;

  /** A double holds every integer up to this one. */
  private static final long MAX_EXACT = 1L << 53;

  private static final int MAX_POWER = 22;
  private static final double[] POWERS = new double[2 * MAX_POWER + 1];

  static {
    for (int power = -MAX_POWER; power <= MAX_POWER; power++) {
      POWERS[power + MAX_POWER] = Double.parseDouble("1e" + power);
    }
  }

  /** The low mantissa bits that a double has and a float lacks. */
  private static final long EXTRA_BITS = (1L << 29) - 1;

  private static final long MIDPOINT = 1L << 28;

  /**
   * Error bound of the fast path, in ulps of a double. If the result is this close to the midpoint
   * between two floats, the JDK's parser is used instead.
   */
  private static final long MARGIN = 8;

  private DecimalParser() {}

  /** Parses the bytes from {@code start} to {@code end}, exclusive, as the nearest float. */
  static float toFloat(byte[] bytes, int start, int end) {
    int at = start;
    boolean negative = bytes[at] == '-';
    if (negative) {
      at++;
    }
    long digits = 0;
    int count = 0;
    int power = 0;
    boolean fraction = false;
    for (; at < end; at++) {
      int c = bytes[at] - '0';
      if (c >= 0 && c <= 9) {
        if (count < MAX_DIGITS) {
          digits = digits * 10 + c;
          if (digits != 0) {
            count++;
          }
          if (fraction) {
            power--;
          }
        } else if (!fraction) {
          power++;
        }
      } else if (c == '.' - '0') {
        fraction = true;
      } else {
        power += exponent(bytes, at + 1, end);
        break;
      }
    }
    float value = estimate(digits, power);
    if (Float.isNaN(value)) {
      return Float.parseFloat(text(bytes, start, end));
    }
    return negative ? -value : value;
  }

  /**
   * Returns the float nearest to {@code digits} × 10^{@code power}, or NaN if the fast path cannot
   * guarantee correct rounding.
   */
  static float estimate(long digits, int power) {
    if (digits == 0) {
      return 0;
    }
    if (power < -MAX_POWER || power > MAX_POWER) {
      return Float.NaN;
    }
    double estimate = digits * POWERS[power + MAX_POWER];
    long extra = Double.doubleToRawLongBits(estimate) & EXTRA_BITS;
    return Math.abs(extra - MIDPOINT) > MARGIN ? (float) estimate : Float.NaN;
  }

  /**
   * Returns the double nearest to {@code digits} ÷ 10^{@code places}, or NaN unless both are exact
   * doubles, whose quotient is correctly rounded (Clinger 1990).
   */
  static double exactQuotient(long digits, int places) {
    return digits <= MAX_EXACT && places <= MAX_POWER
        ? digits / POWERS[MAX_POWER + places]
        : Double.NaN;
  }

  /** Parses a JSON number's exponent, clamped to ±1,000,000 to avoid overflow. */
  private static int exponent(byte[] bytes, int start, int end) {
    boolean negative = bytes[start] == '-';
    int value = 0;
    for (int at = negative || bytes[start] == '+' ? start + 1 : start; at < end; at++) {
      value = Math.min(value * 10 + bytes[at] - '0', 1_000_000);
    }
    return negative ? -value : value;
  }

  /** Parses the bytes as the nearest double. */
  static double toDouble(byte[] bytes, int start, int end) {
    return NumberInput.parseDouble(text(bytes, start, end), /* useFastParser= */ true);
  }

  /** Parses an integer. Returns null if it fits in neither a signed nor an unsigned long. */
  static @Nullable Json toInteger(byte[] bytes, int start, int end) {
    boolean negative = bytes[start] == '-';
    if (end - start <= MAX_DIGITS) {
      long value = 0;
      for (int at = negative ? start + 1 : start; at < end; at++) {
        value = value * 10 + bytes[at] - '0';
      }
      return new Json.Int(negative ? -value : value);
    }
    var text = text(bytes, start, end);
    try {
      if (negative) {
        return new Json.Int(Long.parseLong(text));
      }
      long value = Long.parseUnsignedLong(text);
      return value >= 0 ? new Json.Int(value) : new Json.UnsignedInt(value);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static String text(byte[] bytes, int start, int end) {
    return new String(bytes, start, end - start, StandardCharsets.ISO_8859_1);
  }
}
