package io.sampo.storage.schema;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The value of {@code sampo_expiry}: a point expires {@code after} the datetime in its field.
 *
 * @param field a payload path of keys only, without subscripts
 */
public record Expiry(String field, Duration after) {
  private static final String FIELD = "field";
  private static final String AFTER_SEC = "after_sec";
  private static final SettingType<Integer> SECONDS = SettingType.integerFrom(0);
  private static final String KEY = "(?:[\\p{L}\\p{N}_-]++|\"[^\"]++\")";
  private static final Pattern PATH = Pattern.compile(KEY + "(?:\\." + KEY + ")*+");

  /** Every read parses the path. */
  private static final int MAX_PATH_CHARS = 255;

  /** The setting stays a JSON object, which is how the catalog and snapshots store it. */
  static final SettingType<Map<String, Object>> TYPE =
      new SettingType<>(
          "`{}`, or an object with only `field` (payload keys joined by dots, at most 255"
              + " characters) and `after_sec` (an integer from 0 to 2^31 - 1)",
          value ->
              value.equals(Map.of()) ? Optional.of(Map.of()) : parse(value).map(Expiry::toJson));

  /** Converts a JSON value, or returns empty unless it has exactly a valid field and time. */
  static Optional<Expiry> parse(Object value) {
    return value instanceof Map<?, ?> json
            && json.size() == 2
            && json.get(FIELD) instanceof String field
            && field.length() <= MAX_PATH_CHARS
            && PATH.matcher(field).matches()
            && json.get(AFTER_SEC) instanceof Number after
        ? SECONDS.parser().apply(after).map(time -> new Expiry(field, Duration.ofSeconds(time)))
        : Optional.empty();
  }

  private Map<String, Object> toJson() {
    return Collections.unmodifiableMap(
        new TreeMap<>(Map.of(FIELD, field, AFTER_SEC, after.toSeconds())));
  }
}
