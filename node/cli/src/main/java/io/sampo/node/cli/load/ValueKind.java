package io.sampo.node.cli.load;

import java.math.BigInteger;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What one value looks like. */
enum ValueKind {
  INTEGER,
  /** A float that has the same value in both number styles, such as 1e3. */
  FLOAT,
  /** A number that can only be read with a decimal point, such as 1.5 or 1,234,567. */
  POINT,
  /** A number that can only be read with a decimal comma, such as 1,5. */
  COMMA,
  /** A number whose point may mark decimals or thousands, such as 1.234. */
  AMBIGUOUS_POINT,
  /** A number whose comma may mark decimals or thousands, such as 1,234. */
  AMBIGUOUS_COMMA,
  /**
   * A number with points between thousands, such as 1.234.567. It may also be an address or a
   * version.
   */
  DOTTED,
  /**
   * Digits that would change as a number: they have a leading zero or plus sign, or are too many
   * for 64 bits.
   */
  CODE,
  /** A number with a unit, a currency or brackets. */
  DECORATED,
  /** A marker such as NA, which is a missing value unless its column is text. */
  MISSING,
  /**
   * A number inside a string, in a format that has types and so could have stored it as a number.
   */
  QUOTED,
  BOOLEAN,
  ISO_DATE,
  LOCAL_DATE,
  JSON,
  TEXT;

  static final Set<ValueKind> NUMBERS =
      Set.of(INTEGER, FLOAT, POINT, COMMA, AMBIGUOUS_POINT, AMBIGUOUS_COMMA, DOTTED);

  private static final int MAX_CHARS = 48;
  private static final Pattern MISSING_TEXT =
      Pattern.compile(
          "(?i)n/?a|nan|nat|null|none|<na>|\\\\N|-|[-+]?inf(inity)?|#(n/a|div/0!|value!|ref!|num!|null!|name\\?)");
  private static final Pattern CODE_TEXT = Pattern.compile("0\\d.*|\\+\\d+");
  private static final Pattern DECORATED_TEXT =
      Pattern.compile("[-(\\p{Sc} ]*\\p{Nd}[\\p{Nd}.,\uff0e\u00a0 ]*([-)%\\p{Sc}]|\\p{L}{1,3})?");
  private static final Pattern ISO_TEXT =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\d([T ]\\d\\d:\\d\\d(:\\d\\d(\\.\\d+)?)?(Z|[-+]\\d\\d(:?\\d\\d)?)?)?");
  private static final Pattern LOCAL_TEXT =
      Pattern.compile(
          "(\\d{1,2}([/-])\\d{1,2}\\2\\d\\d(\\d\\d)?|\\d{1,2}\\.\\d{1,2}\\.\\d{4}|\\d{4}[/.]\\d{1,2}[/.]\\d{1,2}|\\d{1,2}[ -]\\p{L}{3,9}[ -]\\d{4}|\\p{L}{3,9} \\d{1,2}, \\d{4})([ ,T]+\\d{1,2}:\\d\\d.*)?");

  static boolean isMissing(String text) {
    return !text.isEmpty() && !isDigit(text.charAt(0)) && MISSING_TEXT.matcher(text).matches();
  }

  static boolean isIsoDate(String text) {
    return text.length() >= 10 && text.charAt(4) == '-' && ISO_TEXT.matcher(text).matches();
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean hasDigit(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isDigit(text.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  /** Classifies a value of a format that has types. */
  static ValueKind ofTyped(Object value) {
    return switch (value) {
      case String text -> ofString(text);
      case Boolean _ -> BOOLEAN;
      case Long _, BigInteger _ -> INTEGER;
      case Number number -> Double.isFinite(number.doubleValue()) ? FLOAT : MISSING;
      default -> JSON;
    };
  }

  /** Classifies a string of a format that has types. */
  static ValueKind ofString(String text) {
    var kind = ofCell(text, ',');
    if (kind == INTEGER || kind == FLOAT || kind == POINT) {
      return QUOTED;
    }
    return kind == CODE || kind == ISO_DATE || kind == LOCAL_DATE ? kind : TEXT;
  }

  /** Classifies a cell of a CSV file that is not JSON. */
  static ValueKind ofCell(String text, char delimiter) {
    if (text.length() > MAX_CHARS) {
      return TEXT;
    }
    if (!hasDigit(text)) {
      return text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")
          ? BOOLEAN
          : isMissing(text) ? MISSING : TEXT;
    }
    var point = NumberStyle.POINT.parse(text);
    var comma =
        text.indexOf('.') < 0 && text.indexOf(',') < 0 ? point : NumberStyle.COMMA.parse(text);
    if (point != null || comma != null) {
      boolean tooLong =
          point instanceof BigInteger big && (big.signum() < 0 || big.bitLength() > Long.SIZE);
      return tooLong || CODE_TEXT.matcher(text).matches()
          ? CODE
          : ofNumber(text, point, comma, delimiter);
    }
    var kind = isMissing(text) ? MISSING : ofText(text);
    return kind == TEXT && DECORATED_TEXT.matcher(text).matches() ? DECORATED : kind;
  }

  private static ValueKind ofNumber(
      String text, @Nullable Number point, @Nullable Number comma, char delimiter) {
    boolean hasComma = text.indexOf(',') >= 0;
    if (point == null) {
      return hasComma ? COMMA : DOTTED;
    } else if (comma == null) {
      return POINT;
    } else if (point.equals(comma)) {
      return point instanceof Double ? FLOAT : INTEGER;
    }
    // In a file whose fields are separated by commas, a point is taken for a decimal point.
    return hasComma ? AMBIGUOUS_COMMA : delimiter == ',' ? POINT : AMBIGUOUS_POINT;
  }

  private static ValueKind ofText(String text) {
    if (text.length() > MAX_CHARS || text.length() < 6) {
      return TEXT;
    }
    return isIsoDate(text) ? ISO_DATE : LOCAL_TEXT.matcher(text).matches() ? LOCAL_DATE : TEXT;
  }
}
