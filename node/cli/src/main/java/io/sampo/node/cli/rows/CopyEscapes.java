package io.sampo.node.cli.rows;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The backslash escapes in the text format of PostgreSQL's COPY. */
final class CopyEscapes {
  private static final String LETTERS = "bfnrtv\\";
  private static final String MEANINGS = "\b\f\n\r\t\013\\";
  private static final Pattern ESCAPE =
      Pattern.compile("(?s)\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2})|(.))");

  private CopyEscapes() {}

  /** Returns true if a field has backslashes, and PostgreSQL could have written each of them. */
  static boolean looksEscaped(String field) {
    int first = field.indexOf('\\');
    for (int at = first; at >= 0; at = field.indexOf('\\', at + 2)) {
      if (at + 1 == field.length() || LETTERS.indexOf(field.charAt(at + 1)) < 0) {
        return false;
      }
    }
    return first >= 0;
  }

  /** Decodes a field. A numbered byte beyond ASCII, which COPY never writes, stays as it is. */
  static String decode(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(escape -> {
          var other = escape.group(3);
          if (other != null) {
            int letter = LETTERS.indexOf(other);
            return Matcher.quoteReplacement(
                letter < 0 ? other : MEANINGS.substring(letter, letter + 1));
          }
          int code =
              escape.group(1) != null
                  ? Integer.parseInt(escape.group(1), 8)
                  : Integer.parseInt(escape.group(2), 16);
          return Matcher.quoteReplacement(code < 128 ? Character.toString(code) : escape.group());
        });
  }
}
