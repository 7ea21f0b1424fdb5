package io.sampo.cluster.api.moment;

import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.RejectedException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads dates with times, relative times and Unix times. It never guesses between readings. */
public final class MomentParser {
  public static final String EXAMPLES =
      "'2026-03-01 14:05 UTC', '2026-03-01T14:05:30+01:00', 'yesterday 14:05 Europe/Berlin',"
          + " '10 minutes ago', a Unix time, or 'latest'";

  private static final int MAX_CHARS = 120;

  /**
   * Seconds, or their thousandths down to nanoseconds. Twelve digits that start with 20 are
   * excluded, because they are more likely a date and a time without separators.
   */
  private static final Pattern UNIX =
      Pattern.compile("(?!20\\d{10}$)(\\d{9,10})(?:\\.(\\d+)|(\\d{3}|\\d{6}|\\d{9}))?");

  private static final Pattern AGO =
      Pattern.compile("(\\d{1,9}) (second|minute|hour|day|week)s? ago");

  /** A date, a time of day and a zone, each of which may be missing. */
  private static final Pattern CALENDAR =
      Pattern.compile(
          "(?:(?<date>today|yesterday|\\d+[-/]\\d+[-/]\\d+)(?:[ t]|$))?"
              + "(?<time>\\d\\d?:\\d\\d(?::\\d\\d(?:[.,]\\d+)?)?)? ?(?<zone>.*)");

  /** With slashes, countries differ on whether the day or the month comes first. */
  private static final List<DateTimeFormatter> DATES =
      Stream.of("uuuu-M-d", "d/M/uuuu", "M/d/uuuu")
          .map(form ->
              DateTimeFormatter.ofPattern(form, Locale.ROOT)
                  .withResolverStyle(ResolverStyle.STRICT))
          .toList();

  private static final Pattern OFFSET = Pattern.compile("z|utc|gmt|(utc|gmt)?[+-][\\d:]+");

  private MomentParser() {}

  /**
   * Reads a time.
   *
   * @param local the zone to offer, beside UTC, for a time without one
   * @throws RejectedException if the text is not a time
   */
  public static Moment parse(String typed, Instant now, ZoneId local) {
    if (typed.length() > MAX_CHARS) {
      throw invalid(ErrorTextTruncator.start(typed, MAX_CHARS), "it is too long");
    }
    var text = typed.toLowerCase(Locale.ROOT).replaceAll("[\\h\\v]+", " ").strip();
    try {
      return read(text, now, local);
    } catch (DateTimeException e) {
      throw invalid(typed, String.valueOf(e.getMessage()));
    }
  }

  private static RejectedException invalid(String typed, String reason) {
    return RejectedException.badInput(
        "Cannot read the time '%s': %s. Examples: %s".formatted(typed, reason, EXAMPLES));
  }

  private static Moment read(String text, Instant now, ZoneId local) {
    if (text.equals("latest")) {
      return new Moment.Latest();
    }
    if (text.equals("now")) {
      return new Moment.At(now);
    }
    var unix = UNIX.matcher(text);
    if (unix.matches()) {
      var fraction = Objects.requireNonNullElse(unix.group(2), Objects.toString(unix.group(3), ""));
      int nanos = Integer.parseInt((fraction + "000000000").substring(0, 9));
      return new Moment.At(Instant.ofEpochSecond(Long.parseLong(unix.group(1)), nanos));
    }
    var ago = AGO.matcher(text);
    if (ago.matches()) {
      var unit = ChronoUnit.valueOf(ago.group(2).toUpperCase(Locale.ROOT) + "S");
      return new Moment.At(
          now.minus(unit.getDuration().multipliedBy(Long.parseLong(ago.group(1)))));
    }
    var parts = CALENDAR.matcher(text);
    if (!parts.matches() || (parts.group("date") == null && parts.group("time") == null)) {
      throw new DateTimeException("it has none of the known forms");
    }
    return resolve(parts, now, local);
  }

  private static Moment resolve(Matcher parts, Instant now, ZoneId local) {
    var day = Objects.requireNonNullElse(parts.group("date"), "today");
    var clock = readClock(Objects.requireNonNullElse(parts.group("time"), "00:00"));
    boolean hasZone = !parts.group("zone").isEmpty();
    var zones = hasZone ? List.of(readZone(parts.group("zone"))) : List.of(local, ZoneOffset.UTC);
    var choices = new LinkedHashMap<Instant, Moment.Choice>();
    for (var zone : zones) {
      for (var date : readDates(day, now.atZone(zone).toLocalDate())) {
        var time = date.atTime(clock);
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

  /** Returns two dates if day and month can be swapped. */
  private static List<LocalDate> readDates(String text, LocalDate today) {
    if (text.equals("today") || text.equals("yesterday")) {
      return List.of(text.equals("today") ? today : today.minusDays(1));
    }
    var dates = new ArrayList<LocalDate>();
    for (var form : DATES) {
      try {
        dates.add(LocalDate.parse(text, form));
      } catch (DateTimeParseException _) {
        // Another form may fit.
      }
    }
    if (dates.isEmpty()) {
      throw new DateTimeException("'" + text + "' is not a date");
    }
    return dates;
  }

  private static LocalTime readClock(String text) {
    var padded = text.indexOf(':') == 1 ? "0" + text : text;
    return LocalTime.parse(padded.replace(',', '.'));
  }

  /**
   * Reads an offset or a region. Abbreviations are rejected, even those that the JDK knows: "CET"
   * in summer may mean either its offset or its region.
   */
  private static ZoneId readZone(String text) {
    if (OFFSET.matcher(text).matches()) {
      return ZoneId.of(text.toUpperCase(Locale.ROOT));
    }
    return ZoneId.getAvailableZoneIds().stream()
        .filter(id -> id.contains("/") && id.equalsIgnoreCase(text))
        .map(ZoneId::of)
        .findAny()
        .orElseThrow(
            () -> new DateTimeException("'" + text + "' is not UTC, an offset or a region"));
  }

  private static String name(ZoneId zone) {
    return zone.normalized() instanceof ZoneOffset offset
        ? ZoneId.ofOffset("UTC", offset).getId()
        : zone.getId();
  }
}
