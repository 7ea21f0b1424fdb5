package io.sampo.cluster.api.moment;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A date and a time of day in lower-case text, in any order. Each part is cut out of the text, and
 * what remains is the zone. Methods throw {@link DateTimeException}.
 */
final class CalendarTime {
  private static final String MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec";
  private static final String MONTH =
      "(?<![a-z])(jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?"
          + "|sep(?:t|tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)(?![a-z])\\.?";
  private static final String DAY = "(\\d{1,2})(?:st|nd|rd|th)?";

  /** What precedes a number that is not part of another one, or of an offset. */
  private static final String START = "(?<![\\d:+-])";

  private static final Pattern YEAR_FIRST =
      Pattern.compile(START + "(\\d{4})[-/.](\\d{1,2})[-/.](\\d{1,2})(?!\\d)(?:[t_-](?=\\d))?");
  private static final Pattern COMPACT =
      Pattern.compile("^(\\d{4})(\\d\\d)(\\d\\d)(?:[t_-](?=\\d))?");
  private static final Pattern YEAR_LAST =
      Pattern.compile(START + "(\\d{1,2})([-/.])(\\d{1,2})\\2(\\d{4})(?!\\d)");
  private static final Pattern DAY_MONTH =
      Pattern.compile(
          START
              + DAY
              + "[ ./-]*(?:of )?"
              + MONTH
              + "(?:[ ,/-]*(\\d{4})(?!\\d):?|(?! \\d\\d?(?![\\d:.]| ?[ap]m)))");
  private static final Pattern MONTH_DAY =
      Pattern.compile(MONTH + " ?" + DAY + "(?![\\d:])(?:,? (\\d{4})(?!\\d))?");
  private static final Pattern YEAR = Pattern.compile(START + "\\d{4}(?!\\d)");
  private static final Pattern NAMED_DAY = Pattern.compile("\\b(today|yesterday)\\b");
  private static final Pattern WEEKDAY =
      Pattern.compile("^(mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?\\b");

  private static final String HALF_DAY = "(?: ?([ap])\\.?m\\b\\.?)";
  private static final Pattern CLOCK =
      Pattern.compile(
          START
              + "(\\d{1,2})([:.-])(\\d\\d)(?:\\2(\\d\\d)(?:[.,](\\d+))?)?(?!\\d)"
              + HALF_DAY
              + "?");
  private static final Pattern HOUR = Pattern.compile(START + "(\\d{1,2})()()()()" + HALF_DAY);
  private static final Pattern COMPACT_CLOCK =
      Pattern.compile("^ +(\\d\\d)()(\\d\\d)?(?:(\\d\\d)(?:[.,](\\d+))?)?(?![\\d:])()");
  private static final Pattern NAMED_TIME = Pattern.compile("\\b(noon|midnight)\\b");

  private String rest;

  /** The possible dates, given that of today. */
  private Function<LocalDate, List<LocalDate>> dates = List::of;

  private LocalTime time = LocalTime.MIDNIGHT;
  private @Nullable Integer year;
  private boolean hasMonthName;

  private CalendarTime(String text) {
    rest = text.replaceAll("\\(.*\\)$", "");
  }

  static CalendarTime read(String text) {
    var typed = new CalendarTime(text);
    boolean hasDate = typed.readDate();
    if (hasDate) {
      typed.cut(WEEKDAY);
    }
    if (!typed.readTime(hasDate) && !hasDate) {
      throw new DateTimeException("it has neither a date nor a time of day");
    }
    if (typed.hasMonthName && typed.year == null) {
      typed.year = typed.cut(YEAR).map(found -> number(found, 0)).orElse(null);
    }
    return typed;
  }

  /** Returns the text that names the zone, which may be empty. */
  String zone() {
    return rest.replaceAll("\\b(at|on|in)\\b|,", " ").replaceAll(" +", " ").strip();
  }

  /** Returns more than one time if day and month can be swapped. */
  List<LocalDateTime> readings(LocalDate today) {
    return dates.apply(today).stream().map(time::atDate).toList();
  }

  private Optional<MatchResult> cut(Pattern pattern) {
    var found = pattern.matcher(rest).results().findFirst();
    found.ifPresent(
        part -> rest = rest.substring(0, part.start()) + " " + rest.substring(part.end()));
    return found;
  }

  private boolean cut(Pattern pattern, Consumer<MatchResult> reader) {
    var found = cut(pattern);
    found.ifPresent(reader);
    return found.isPresent();
  }

  private boolean readDate() {
    return cut(YEAR_FIRST, this::yearFirst)
        || cut(COMPACT, this::yearFirst)
        || cut(YEAR_LAST, this::yearLast)
        || cut(DAY_MONTH, found -> withMonthName(found, found.group(2), number(found, 1)))
        || cut(MONTH_DAY, found -> withMonthName(found, found.group(1), number(found, 2)))
        || cut(
            NAMED_DAY,
            found ->
                dates = today -> List.of(today.minusDays(found.group().equals("today") ? 0 : 1)));
  }

  private void yearFirst(MatchResult found) {
    dates = _ -> List.of(LocalDate.of(number(found, 1), number(found, 2), number(found, 3)));
  }

  /** With dots the day comes first. With other separators, countries differ. */
  private void yearLast(MatchResult found) {
    int first = number(found, 1);
    int second = number(found, 3);
    var all = new ArrayList<LocalDate>();
    boolean isDayFirst = found.group(2).equals(".") || first > 12;
    if (isDayFirst || second <= 12) {
      all.add(LocalDate.of(number(found, 4), second, first));
    }
    if (!isDayFirst) {
      all.add(LocalDate.of(number(found, 4), first, second));
    }
    dates = _ -> all;
  }

  /** Without a year, the date is the last one that has begun. */
  private void withMonthName(MatchResult found, String name, int day) {
    int month = MONTHS.indexOf(name.substring(0, 3)) / 4 + 1;
    hasMonthName = true;
    year = found.group(3) == null ? null : number(found, 3);
    dates =
        today -> {
          boolean isAhead =
              month > today.getMonthValue()
                  || (month == today.getMonthValue() && day > today.getDayOfMonth());
          int recent = today.getYear() - (isAhead ? 1 : 0);
          return List.of(LocalDate.of(Objects.requireNonNullElse(year, recent), month, day));
        };
  }

  private boolean readTime(boolean hasDate) {
    return cut(CLOCK, this::clock)
        || cut(HOUR, this::clock)
        || cut(NAMED_TIME, found -> time = found.group().equals("noon") ? LocalTime.NOON : time)
        || (hasDate && !hasMonthName && cut(COMPACT_CLOCK, this::clock));
  }

  private void clock(MatchResult found) {
    int hour = number(found, 1);
    var half = Objects.toString(found.group(6), "");
    if (!half.isEmpty()) {
      if (hour < 1 || hour > 12) {
        throw new DateTimeException("with AM or PM, the hour is from 1 to 12");
      }
      hour = hour % 12 + (half.equals("p") ? 12 : 0);
    }
    time =
        LocalTime.of(
            hour, number(found, 3), number(found, 4), nanos(Objects.toString(found.group(5), "")));
  }

  /** Converts the digits after a decimal point. */
  static int nanos(String fraction) {
    return Integer.parseInt((fraction + "000000000").substring(0, 9));
  }

  private static int number(MatchResult found, int group) {
    var digits = found.group(group);
    return digits == null || digits.isEmpty() ? 0 : Integer.parseInt(digits);
  }
}
