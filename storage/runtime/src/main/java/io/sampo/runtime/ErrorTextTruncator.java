package io.sampo.runtime;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** Truncates text for error messages and logs. Such text can be long if it quotes a request. */
public final class ErrorTextTruncator {
  private static final String GAP = " [...] ";
  private static final int MAX_UTF8_BYTES_PER_CHAR = 3;

  private ErrorTextTruncator() {}

  /**
   * Returns the text, shortened in the middle if its UTF-8 form exceeds {@code maxBytes}. The start
   * and the end are kept, because the long part of an error message is usually quoted input in the
   * middle.
   */
  public static String abbreviate(String text, int maxBytes) {
    if (text.length() <= maxBytes && text.getBytes(StandardCharsets.UTF_8).length <= maxBytes) {
      return text;
    }
    int retained = (maxBytes - GAP.length()) / (2 * MAX_UTF8_BYTES_PER_CHAR);
    return text.substring(0, codePointStart(text, retained))
        + GAP
        + text.substring(codePointStart(text, text.length() - retained + 1));
  }

  /** Returns at most {@code maxChars} of the text, followed by dots if there is more. */
  public static String start(String text, int maxChars) {
    return text.length() <= maxChars
        ? text
        : text.substring(0, codePointStart(text, maxChars)) + "...";
  }

  /** Joins the first {@code max} items with commas, and summarizes the rest as "and N more". */
  public static String list(List<?> items, int max) {
    var first = items.stream().limit(max).map(Object::toString).collect(Collectors.joining(", "));
    return items.size() > max ? first + " and " + (items.size() - max) + " more" : first;
  }

  private static int codePointStart(String text, int index) {
    return Character.isLowSurrogate(text.charAt(index)) ? index - 1 : index;
  }
}
