package io.sampo.http.json;

/** Parses JSON numbers directly from bytes to primitives. Not thread-safe. */
final class NumberReader {
  /** A number below this value can take one more decimal digit without overflowing a long. */
  private static final long ROOM_FOR_ONE = 100_000_000_000_000_000L;

  private final JsonCursor text;

  NumberReader(JsonCursor text) {
    this.text = text;
  }

  static boolean startsNumber(byte c) {
    return c == '-' || isDigit(c);
  }

  /** Reads a number as the nearest float. */
  float float32() {
    int start = text.at;
    skip();
    float value = DecimalParser.toFloat(text.bytes, start, text.at);
    if (Float.isInfinite(value)
        && Double.isInfinite(DecimalParser.toDouble(text.bytes, start, text.at))) {
      throw text.syntaxError("number out of range");
    }
    return value;
  }

  /**
   * Fast path: reads a number in one pass if it has no exponent and its digits fit in a long.
   * Otherwise returns NaN and consumes nothing.
   */
  float plainFloat() {
    var bytes = text.bytes;
    int end = text.end;
    int pos = text.at;
    boolean negative = pos < end && bytes[pos] == '-';
    if (negative) {
      pos++;
    }
    int start = pos;
    long digits = 0;
    int digit;
    while (pos < end && (digit = bytes[pos] - '0') >= 0 && digit <= 9 && digits < ROOM_FOR_ONE) {
      digits = digits * 10 + digit;
      pos++;
    }
    boolean wellFormed = pos > start && (bytes[start] != '0' || pos == start + 1);
    int power = 0;
    if (pos < end && bytes[pos] == '.') {
      int point = pos++;
      while (pos < end && (digit = bytes[pos] - '0') >= 0 && digit <= 9 && digits < ROOM_FOR_ONE) {
        digits = digits * 10 + digit;
        pos++;
      }
      power = point + 1 - pos;
      wellFormed &= power < 0;
    }
    if (!wellFormed || pos == end || (bytes[pos] != ',' && bytes[pos] != ']')) {
      return Float.NaN;
    }
    float value = DecimalParser.estimate(digits, power);
    if (!Float.isNaN(value)) {
      text.at = pos;
    }
    return negative ? -value : value;
  }

  /** Reads an integer if the number is written as one and fits, otherwise a double. */
  Json number() {
    int start = text.at;
    boolean integer = skip();
    if (integer && !isMinusZero(start)) {
      var exact = DecimalParser.toInteger(text.bytes, start, text.at);
      if (exact != null) {
        return exact;
      }
    }
    double value = DecimalParser.toDouble(text.bytes, start, text.at);
    if (Double.isInfinite(value)) {
      throw text.syntaxError("number out of range");
    }
    return new Json.Real(value);
  }

  /**
   * Fast path: reads a number with one digit before its point, no exponent and at most 18 digits,
   * as the values of embeddings are written. Otherwise returns NaN and consumes nothing.
   */
  double plainFraction() {
    var bytes = text.bytes;
    // A branch on the sign would be mispredicted for every other value.
    int sign = ((Byte.toUnsignedInt(bytes[text.at]) ^ '-') - 1) >>> (Integer.SIZE - 1);
    int point = text.at + sign + 1;
    if (point >= text.end || bytes[point] != '.' || !isDigit(bytes[point - 1])) {
      return Double.NaN;
    }
    long digits = (long) bytes[point - 1] - '0';
    int pos = point + 1;
    int digit;
    while (pos < text.end
        && (digit = bytes[pos] - '0') >= 0
        && digit <= 9
        && digits < ROOM_FOR_ONE) {
      digits = digits * 10 + digit;
      pos++;
    }
    if (pos == point + 1 || pos == text.end || (bytes[pos] != ',' && bytes[pos] != ']')) {
      return Double.NaN;
    }
    double value = DecimalParser.exactQuotient(digits, pos - point - 1);
    if (!Double.isNaN(value)) {
      text.at = pos;
    }
    return Double.longBitsToDouble(
        Double.doubleToRawLongBits(value) | (long) sign << (Long.SIZE - 1));
  }

  /** Returns true for {@code -0}, which only a floating-point number can represent. */
  private boolean isMinusZero(int start) {
    return text.at - start == 2 && text.bytes[start] == '-' && text.bytes[start + 1] == '0';
  }

  /** Skips a number, and returns true if it is written as an integer. */
  boolean skip() {
    if (text.bytes[text.at] == '-') {
      text.at++;
    }
    if (text.isAt('0')) {
      text.at++;
      if (!text.isAtEnd() && isDigit(text.bytes[text.at])) {
        throw text.syntaxError("invalid number");
      }
    } else {
      skipDigits();
    }
    boolean integer = true;
    if (text.isAt('.')) {
      text.at++;
      skipDigits();
      integer = false;
    }
    if (text.isAt('e') || text.isAt('E')) {
      text.at++;
      if (text.isAt('+') || text.isAt('-')) {
        text.at++;
      }
      skipDigits();
      integer = false;
    }
    return integer;
  }

  private void skipDigits() {
    int start = text.at;
    while (!text.isAtEnd() && isDigit(text.bytes[text.at])) {
      text.at++;
    }
    if (text.at == start) {
      throw text.syntaxError(text.isAtEnd() ? "EOF while parsing a value" : "invalid number");
    }
  }

  private static boolean isDigit(byte c) {
    return c >= '0' && c <= '9';
  }
}
