package io.sampo.runtime.http;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the {@code Retry-After} header, which is a number of seconds or a date (RFC 9110). */
public final class RetryAfter {
  public static final String HEADER = "Retry-After";

  /** No quota has a longer period that is worth waiting for. */
  private static final Duration MAX_DELAY = Duration.ofDays(1);

  /** Some servers send fractions. */
  private static final Pattern SECONDS = Pattern.compile("\\d+(\\.\\d+)?");

  private RetryAfter() {}

  /** Returns the delay, from zero to a day, or empty if the value is absent or malformed. */
  public static Optional<Duration> parse(@Nullable String value, Instant now) {
    if (value == null) {
      return Optional.empty();
    }
    var text = value.strip();
    try {
      long millis =
          SECONDS.matcher(text).matches()
              ? (long) Math.ceil(Double.parseDouble(text) * 1000)
              : Duration.between(
                      now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from))
                  .toMillis();
      return Optional.of(Duration.ofMillis(Math.clamp(millis, 0, MAX_DELAY.toMillis())));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }
}
