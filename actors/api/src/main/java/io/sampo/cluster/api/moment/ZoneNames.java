package io.sampo.cluster.api.moment;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Finds the zones that a lower-case offset, region, city or abbreviation may stand for. */
final class ZoneNames {
  /** An offset, and the name that some programs print after it. */
  private static final Pattern OFFSET =
      Pattern.compile(
          "(?:(?:utc|gmt)? ?([+-])(\\d{1,2})(?::?(\\d\\d))?|z(?=\\[))(?: ?\\[[\\w/+-]+]| ([a-z]{2,5}))?");

  /**
   * An abbreviation means its offset, and also its region: people write "PST" in summer too. The
   * JDK's own table has one region for each, which would be a guess.
   */
  private static final Map<String, List<String>> ABBREVIATIONS =
      Map.ofEntries(
          zones("z", "Z"),
          zones("ut", "Z"),
          zones("wet", "Z", "Europe/Lisbon"),
          zones("west", "+01", "Europe/Lisbon"),
          zones("bst", "+01", "Europe/London"),
          zones("cet", "+01", "Europe/Berlin"),
          zones("cest", "+02", "Europe/Berlin"),
          zones("eet", "+02", "Europe/Helsinki"),
          zones("eest", "+03", "Europe/Helsinki"),
          zones("msk", "Europe/Moscow"),
          zones("sast", "Africa/Johannesburg"),
          zones("ist", "Asia/Kolkata", "Asia/Jerusalem", "Europe/Dublin"),
          zones("sgt", "Asia/Singapore"),
          zones("hkt", "Asia/Hong_Kong"),
          zones("jst", "Asia/Tokyo"),
          zones("kst", "Asia/Seoul"),
          zones("awst", "Australia/Perth"),
          zones("aest", "+10", "Australia/Sydney"),
          zones("aedt", "+11", "Australia/Sydney"),
          zones("nzst", "+12", "Pacific/Auckland"),
          zones("nzdt", "+13", "Pacific/Auckland"),
          zones("brt", "America/Sao_Paulo"),
          zones("et", "America/New_York"),
          zones("est", "-05", "America/New_York"),
          zones("edt", "-04", "America/New_York"),
          zones("ct", "America/Chicago"),
          zones("cst", "-06", "America/Chicago", "Asia/Shanghai"),
          zones("cdt", "-05", "America/Chicago"),
          zones("mt", "America/Denver"),
          zones("mst", "-07", "America/Denver"),
          zones("mdt", "-06", "America/Denver"),
          zones("pt", "America/Los_Angeles"),
          zones("pst", "-08", "America/Los_Angeles"),
          zones("pdt", "-07", "America/Los_Angeles"),
          zones("hst", "Pacific/Honolulu"));

  private ZoneNames() {}

  private static Map.Entry<String, List<String>> zones(String abbreviation, String... ids) {
    return Map.entry(abbreviation, List.of(ids));
  }

  /** Returns at least one zone, or throws a {@link DateTimeException}. */
  static List<ZoneId> find(String text) {
    var offset = OFFSET.matcher(text);
    if (offset.matches() && (offset.group(4) == null || !named(offset.group(4)).isEmpty())) {
      int sign = "-".equals(offset.group(1)) ? -1 : 1;
      return List.of(
          ZoneOffset.ofHoursMinutes(
              sign * Integer.parseInt(Objects.toString(offset.group(2), "0")),
              sign * Integer.parseInt(Objects.toString(offset.group(3), "0"))));
    }
    var found = named(text.replaceAll("^\\[(.*)]$", "$1").replace(' ', '_'));
    if (found.isEmpty()) {
      throw new DateTimeException("'" + text + "' is not a date, a time of day or a known zone");
    }
    return found.stream().map(ZoneId::of).toList();
  }

  private static List<String> named(String name) {
    var abbreviated = ABBREVIATIONS.get(name);
    if (abbreviated != null) {
      return abbreviated;
    }
    return ZoneId.getAvailableZoneIds().stream()
        .filter(id -> id.equalsIgnoreCase(name) || id.toLowerCase(Locale.ROOT).endsWith("/" + name))
        .sorted()
        .toList();
  }
}
