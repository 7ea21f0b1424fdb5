package io.sampo.node.cli.load;

import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.JsonValues;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The type of a payload column.
 *
 * @param dates the format of dates that are not in ISO 8601
 * @param chosen true if the type also converts typed values, as one that the user chose does.
 *     Otherwise it converts only cells.
 */
record ColumnType(Kind kind, NumberStyle style, @Nullable DateTimeFormatter dates, boolean chosen) {
  private static final String DATE_PREFIX = "date:";

  /** The types that {@code --type} can name. */
  enum Kind {
    TEXT,
    INTEGER,
    FLOAT,
    BOOLEAN,
    DATE,
    JSON
  }

  static ColumnType inferred(Kind kind) {
    return new ColumnType(kind, NumberStyle.POINT, null, false);
  }

  /** Parses a type as {@code --type} names it. */
  static ColumnType parse(String name, NumberStyle style) {
    try {
      if (name.startsWith(DATE_PREFIX)) {
        // Strict parsing rejects dates such as the 31st of February, but needs an era to resolve
        // the year, so one is given by default.
        var dates =
            new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(name.substring(DATE_PREFIX.length()))
                .parseDefaulting(ChronoField.ERA, 1)
                .toFormatter(Locale.ENGLISH)
                .withResolverStyle(ResolverStyle.STRICT);
        return new ColumnType(Kind.DATE, style, dates, true);
      }
      return new ColumnType(Kind.valueOf(name.toUpperCase(Locale.ROOT)), style, null, true);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          "'" + name + "' is not a type",
          "--type takes text, integer, float, boolean, json, date, or a pattern such as date:d/M/yyyy.");
    }
  }

  /** Converts a value. Returns null for a marker of a missing value. */
  @Nullable Object convert(Object value) throws BadValueException {
    var raw = value instanceof String text ? text : JsonValues.toText(value);
    var text = raw.strip();
    if (kind != Kind.TEXT && (text.isEmpty() || ValueKind.isMissing(text))) {
      return null;
    }
    return switch (kind) {
      case TEXT -> raw;
      case INTEGER -> integer(number(value, text), text);
      case FLOAT -> number(value, text).doubleValue();
      case BOOLEAN ->
          switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "1" -> true;
            case "false", "f", "no", "n", "0" -> false;
            default ->
                throw new BadValueException(JsonValues.quote(text) + " is neither true nor false");
          };
      case DATE -> date(text);
      case JSON -> value instanceof String ? JsonValues.parseCell(text) : value;
    };
  }

  private Number number(Object value, String text) throws BadValueException {
    var number = value instanceof Number typed ? typed : style.parse(text);
    if (number == null) {
      throw new BadValueException(JsonValues.quote(text) + " is not a number");
    }
    return number;
  }

  private static Number integer(Number number, String text) throws BadValueException {
    if (number instanceof Long || number instanceof BigInteger) {
      return number;
    }
    if (number.doubleValue() != Math.rint(number.doubleValue())
        || Math.abs(number.doubleValue()) > 0x1p53) {
      throw new BadValueException(JsonValues.quote(text) + " is not an integer");
    }
    return number.longValue();
  }

  private String date(String text) throws BadValueException {
    if (dates == null) {
      if (ValueKind.ofString(text) != ValueKind.ISO_DATE) {
        throw new BadValueException(JsonValues.quote(text) + " is not a date such as 2024-01-31");
      }
      return text;
    }
    try {
      return switch (dates.parseBest(
          text, OffsetDateTime::from, LocalDateTime::from, LocalDate::from)) {
        case OffsetDateTime time -> DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time);
        case LocalDateTime time -> DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time);
        case Object day -> day.toString();
      };
    } catch (DateTimeParseException e) {
      throw new BadValueException(
          JsonValues.quote(text) + " is not a date in the pattern of --type");
    }
  }

  @Override
  public String toString() {
    boolean hasComma = style == NumberStyle.COMMA && kind == Kind.FLOAT;
    return kind.name().toLowerCase(Locale.ROOT) + (hasComma ? " with a decimal comma" : "");
  }
}
