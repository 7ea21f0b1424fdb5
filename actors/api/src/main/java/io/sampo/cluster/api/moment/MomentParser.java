package io.sampo.cluster.api.moment;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/** Reads dates with times, relative times and Unix times. It never guesses between readings. */
public final class MomentParser {
  public static final String EXAMPLES =
      "'2026-03-01 14:05 UTC', '2026-03-01T14:05:30+01:00', 'yesterday 14:05 Europe/Berlin',"
          + " '10 minutes ago', a Unix time, or 'latest'";

  private static final int MAX_CHARS = 120;

  /** Seconds, or their thousandths down to nanoseconds. Compact dates have other lengths. */
  private static final Pattern UNIX =
      Pattern.compile("@?(\\d{9,10})(?:[.,](\\d+)|(\\d{3}|\\d{6}|\\d{9}))?");

  private static final Pattern COMPACT_DATE = Pattern.compile("20\\d{10}");
  private static final Pattern AGO = Pattern.compile("(.+?) ?ago|(?:now ?)?- ?(.+)");
  private static final Pattern AMOUNT =
      Pattern.compile("(\\d+(?:[.,]\\d+)?|half an? |an? |one ) ?([a-z]+),? ?(?:and )?");

  private static final Pattern THOUSANDS = Pattern.compile("[1-9]\\d{0,2},\\d{3}");

  private MomentParser() {}

  /**
   * Reads a time.
   *
   * @param local the zone to offer, beside UTC, for a time without one
   * @throws RejectedException if the text is not a time
   */
  public static Moment parse(String typed, Instant now, ZoneId local) {
    if (typed.length() > MAX_CHARS) {
      throw invalid(typed.substring(0, MAX_CHARS) + "...", "it is too long");
    }
    var text =
        typed.toLowerCase(Locale.ROOT).replace('\u2212', '-').replaceAll("[\\h\\v]+", " ").strip();
    try {
      return read(text, now, local);
    } catch (DateTimeException e) {
      throw invalid(typed, String.valueOf(e.getMessage()));
    } catch (ArithmeticException _) {
      throw invalid(typed, "it is too long ago");
    }
  }

  private static RejectedException invalid(String typed, String reason) {
    return new RejectedException(
        new Rejection.BadInput(
            "Cannot read the time '%s': %s. Examples: %s".formatted(typed, reason, EXAMPLES)));
  }

  private static Moment read(String text, Instant now, ZoneId local) {
    if (text.equals("latest")) {
      return new Moment.Latest();
    }
    if (text.equals("now")) {
      return new Moment.At(now);
    }
    var unix = UNIX.matcher(text);
    if (unix.matches() && !COMPACT_DATE.matcher(text).matches()) {
      var fraction = Objects.requireNonNullElse(unix.group(2), Objects.toString(unix.group(3), ""));
      return new Moment.At(
          Instant.ofEpochSecond(Long.parseLong(unix.group(1)), CalendarTime.nanos(fraction)));
    }
    var ago = AGO.matcher(text);
    if (ago.matches()) {
      var span = duration(ago.group(1) == null ? ago.group(2) : ago.group(1));
      return new Moment.At(Instant.ofEpochMilli(Math.subtractExact(now.toEpochMilli(), span)));
    }
    return resolve(CalendarTime.read(text), now, local);
  }

  /** Returns the milliseconds of a text such as "1h30m" or "2 days and an hour". */
  private static long duration(String text) {
    var amounts = AMOUNT.matcher(text);
    var millis = BigDecimal.ZERO;
    for (int at = 0; at < text.length(); at = amounts.end()) {
      if (!amounts.region(at, text.length()).lookingAt()) {
        throw new DateTimeException("a number and a unit are expected");
      }
      var number = amounts.group(1);
      if (THOUSANDS.matcher(number).matches()) {
        throw new DateTimeException("its comma may separate thousands or decimals");
      }
      var count =
          Character.isDigit(number.charAt(0))
              ? new BigDecimal(number.replace(',', '.'))
              : new BigDecimal(number.startsWith("half") ? "0.5" : "1");
      millis = millis.add(count.multiply(BigDecimal.valueOf(unit(amounts.group(2)).toMillis())));
    }
    return millis.toBigInteger().longValueExact();
  }

  private static Duration unit(String name) {
    return switch (name) {
      case "ms", "millisecond", "milliseconds" -> Duration.ofMillis(1);
      case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
      case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
      case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
      case "d", "day", "days" -> Duration.ofDays(1);
      case "w", "wk", "week", "weeks" -> Duration.ofDays(7);
      default ->
          throw new DateTimeException("the units are seconds, minutes, hours, days and weeks");
    };
  }

  private static Moment resolve(CalendarTime typed, Instant now, ZoneId local) {
    boolean hasZone = !typed.zone().isEmpty();
    var zones = hasZone ? ZoneNames.find(typed.zone()) : List.of(local, ZoneOffset.UTC);
    var choices = new LinkedHashMap<Instant, Moment.Choice>();
    for (var zone : zones) {
      for (var time : typed.readings(now.atZone(zone).toLocalDate())) {
        for (var offset : zone.getRules().getValidOffsets(time)) {
          var exact = OffsetDateTime.of(time, offset);
          choices.putIfAbsent(exact.toInstant(), new Moment.Choice(exact, name(zone)));
        }
      }
    }
    if (choices.isEmpty()) {
      throw new DateTimeException("the clocks of that zone skipped it");
    }
    return hasZone && choices.size() == 1
        ? new Moment.At(choices.firstEntry().getKey())
        : new Moment.Unconfirmed(
            hasZone ? "is ambiguous" : "has no time zone", List.copyOf(choices.values()));
  }

  private static String name(ZoneId zone) {
    return zone.normalized() instanceof ZoneOffset offset
        ? ZoneId.ofOffset("UTC", offset).getId()
        : zone.getId();
  }
}
