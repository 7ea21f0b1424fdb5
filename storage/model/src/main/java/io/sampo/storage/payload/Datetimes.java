package io.sampo.storage.payload;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.OptionalLong;

/**
 * Parses datetimes leniently into epoch microseconds. Accepts {@code 2024-01-01T10:00:00.5Z}, a
 * space instead of the {@code T}, no seconds, or only the date. Numbers may omit leading zeros and
 * follow blanks. The offset may omit its colon and minutes, follow blanks or be {@code UTC}, which
 * is the default. A leap second rolls over to the next minute.
 */
public final class Datetimes {
  private static final long MICROS_PER_SECOND = 1_000_000;

  /** Largest accepted year, which still fits in 64 bits of microseconds. */
  private static final int MAX_YEAR = 262_142;

  private Datetimes() {}

  /** Returns epoch microseconds, truncating finer digits, or empty if the text is invalid. */
  public static OptionalLong parseMicros(String text) {
    return new Scanner(text).parse();
  }

  /** A single-pass parser. Any unreadable field sets {@link #failed} permanently. */
  private static final class Scanner {
    private final String text;
    private int at;
    private boolean failed;

    Scanner(String text) {
      this.text = text;
    }

    OptionalLong parse() {
      int year = year();
      expect('-');
      int month = number(12);
      expect('-');
      int day = number(31);
      long seconds = 0;
      long micros = 0;
      if (!failed && at < text.length()) {
        failed = !take('T') && !take('t') && !blanks();
        seconds = number(23) * 3600L;
        expect(':');
        seconds += number(59) * 60L;
        if (take(':')) {
          seconds += number(60);
          micros = take('.') ? fraction() : 0;
        }
        seconds -= offsetSeconds();
      }
      if (failed || at < text.length()) {
        return OptionalLong.empty();
      }
      try {
        long days = LocalDate.of(year, month, day).toEpochDay();
        return OptionalLong.of((days * 86_400 + seconds) * MICROS_PER_SECOND + micros);
      } catch (DateTimeException e) {
        return OptionalLong.empty();
      }
    }

    /** Reads the year, which may exceed four digits only if it is signed. */
    private int year() {
      blanks();
      boolean negative = take('-');
      boolean signed = negative || take('+');
      int year = digits(signed ? 9 : 4);
      failed |= year > MAX_YEAR;
      return negative ? -year : year;
    }

    private int offsetSeconds() {
      if (failed || at == text.length()) {
        return 0;
      }
      blanks();
      if (take('Z') || take('z')) {
        return 0;
      }
      if (text.regionMatches(true, at, "UTC", 0, 3)) {
        at += 3;
        return 0;
      }
      int sign = take('-') || take('\u2212') ? -1 : 1;
      if (sign > 0) {
        expect('+');
      }
      int hours = pair(23);
      while (take(':') || blanks()) {
        // Skip any colons and blanks between hours and minutes.
      }
      int minutes = at < text.length() ? pair(59) : 0;
      return sign * (hours * 3600 + minutes * 60);
    }

    private long fraction() {
      long micros = 0;
      int start = at;
      for (long unit = MICROS_PER_SECOND / 10; isDigit(); at++, unit /= 10) {
        micros += (text.charAt(at) - '0') * unit;
      }
      failed |= at == start;
      return micros;
    }

    private int pair(int max) {
      int start = at;
      int value = digits(2);
      failed |= at - start != 2 || value > max;
      return value;
    }

    /** Reads a number of one or two digits, and fails the parse if it exceeds {@code max}. */
    private int number(int max) {
      blanks();
      int value = digits(2);
      failed |= value > max;
      return value;
    }

    private int digits(int most) {
      int value = 0;
      int start = at;
      while (at - start < most && isDigit()) {
        value = value * 10 + text.charAt(at++) - '0';
      }
      failed |= at == start;
      return value;
    }

    private boolean isDigit() {
      return at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
    }

    /** Skips blanks and returns true if there were any. */
    private boolean blanks() {
      int start = at;
      while (at < text.length()
          && !isDigit()
          && (Character.isWhitespace(text.charAt(at)) || Character.isSpaceChar(text.charAt(at)))) {
        at++;
      }
      return at > start;
    }

    private void expect(char c) {
      failed |= !take(c);
    }

    private boolean take(char c) {
      if (at < text.length() && text.charAt(at) == c) {
        at++;
        return true;
      }
      return false;
    }
  }
}
