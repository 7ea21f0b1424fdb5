package io.sampo.node.cli.terminal;

import io.sampo.runtime.ErrorTextTruncator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Formats and measures text for a terminal. */
public final class TerminalTextFormatter {
  /** Characters that move the cursor, start an escape sequence, reorder text or are invisible. */
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  private static final List<String> BYTE_UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");
  private static final int MAX_LISTED = 10;

  private TerminalTextFormatter() {}

  /** Replaces control characters with their code points. Idempotent. */
  public static String escape(String text) {
    return CONTROL
        .matcher(text)
        .replaceAll(match -> "<U+%04X>".formatted(match.group().codePointAt(0)));
  }

  /**
   * Returns the display width of the text in terminal columns. Control characters must already be
   * escaped.
   */
  public static int width(String text) {
    return text.codePoints().map(TerminalTextFormatter::width).sum();
  }

  /**
   * Returns the display width of a code point in terminal columns. It approximates Unicode's East
   * Asian Width property, which the JDK does not expose.
   */
  private static int width(int c) {
    int type = Character.getType(c);
    if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK) {
      return 0;
    }
    boolean wide =
        Character.isIdeographic(c)
            || Character.isEmojiPresentation(c)
            || (c >= 0x2E80 && c <= 0xA4CF) // CJK punctuation, kana and Yi
            || (c >= 0xAC00 && c <= 0xD7A3) // Hangul syllables
            || (c >= 0xFF01 && c <= 0xFF60); // fullwidth forms
    return wide ? 2 : 1;
  }

  /** Truncates the text to at most {@code columns} terminal columns. */
  static String truncate(String text, int columns) {
    int used = 0;
    for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
      used += width(text.codePointAt(i));
      if (used > columns) {
        return text.substring(0, i);
      }
    }
    return text;
  }

  /** Truncates the text like {@link #truncate}, and marks the cut. */
  public static String shorten(String text, int columns) {
    return width(text) <= columns ? text : truncate(text, columns - 3) + "...";
  }

  public static String bytes(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    int power = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
    return String.format(
        Locale.ROOT, "%.1f %s", bytes / Math.pow(1024, power), BYTE_UNITS.get(power - 1));
  }

  public static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** Formats a count with a singular or plural noun, such as "1 peer" or "3 peers". */
  public static String count(long number, String noun) {
    return number(number) + " " + noun + (number == 1 ? "" : "s");
  }

  /** Joins the first few items with commas, and summarizes the rest as "and N more". */
  public static String list(List<?> items) {
    return ErrorTextTruncator.list(items, MAX_LISTED);
  }
}
