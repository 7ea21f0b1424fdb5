package io.sampo.node.cli.load;

import java.math.BigInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The ways to write a number, by their decimal mark. Both allow marks between thousands. */
public enum NumberStyle {
  POINT('.', ','),
  COMMA(',', '.');

  /** The longest text that is parsed as a number. The largest double has 309 digits. */
  private static final int MAX_CHARS = 400;

  private final char mark;
  private final Pattern pattern;

  NumberStyle(char mark, char thousands) {
    this.mark = mark;
    var fraction = "[" + mark + "]\\d+";
    // Groups of digits that are separated by plain spaces count as a number only if a fraction
    // follows. Otherwise they may be a phone number.
    pattern =
        Pattern.compile(
            "[-+\u2212]?((\\d+("
                + fraction
                + ")?|"
                + fraction
                + ")([eE][-+]?\\d{1,3})?"
                + "|[1-9]\\d{0,2}((["
                + thousands
                + "\u00a0\u202f'\u2019]\\d{3})+("
                + fraction
                + ")?|( \\d{3})+"
                + fraction
                + "))");
  }

  /** Returns a Long, a BigInteger or a finite Double, or null if the text is none of them. */
  @Nullable Number parse(String text) {
    if (isShortInteger(text)) {
      return Long.valueOf(text);
    }
    if (text.length() > MAX_CHARS || !pattern.matcher(text).matches()) {
      return null;
    }
    var plain = new StringBuilder(text.length());
    boolean whole = true;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      whole &= c != mark && c != 'e' && c != 'E';
      if (c == mark || c == '\u2212') {
        plain.append(c == mark ? '.' : '-');
      } else if ((c >= '0' && c <= '9') || "-+eE".indexOf(c) >= 0) {
        plain.append(c);
      }
    }
    if (whole) {
      var integer = new BigInteger(plain.toString());
      return integer.bitLength() < Long.SIZE ? (Number) integer.longValue() : integer;
    }
    double number = Double.parseDouble(plain.toString());
    return Double.isFinite(number) ? number : null;
  }

  /**
   * Returns true for up to 18 plain digits. They are the most common numbers, always fit a long,
   * and need no regular expression.
   */
  private static boolean isShortInteger(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= 18;
  }
}
