package io.sampo.cluster.api.monitoring;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Log levels in Qdrant's syntax, such as {@code INFO,io.sampo.transfer=DEBUG}.
 *
 * @param level the level of the loggers that no prefix matches
 * @param byPrefix levels by prefix of the logger's name; the longest match wins
 */
public record LogFilter(Level level, SortedMap<String, Level> byPrefix) {
  /**
   * Maximum length of a log filter. It is limited because every log event is matched against the
   * filter's prefixes.
   */
  private static final int MAX_LENGTH = 1024;

  /** The log levels, from most to least verbose. */
  public enum Level {
    TRACE,
    DEBUG,
    INFO,
    WARN,
    ERROR,
    OFF
  }

  /** Parses comma-separated levels; throws {@link IllegalArgumentException} if they are invalid. */
  public static LogFilter parse(String text) {
    if (text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "a log level must have at most " + MAX_LENGTH + " characters");
    }
    var level = Level.INFO;
    var byPrefix = new TreeMap<String, Level>();
    for (var directive : text.split(",", -1)) {
      var parts = directive.split("=", 2);
      if (parts.length == 1) {
        level = parseLevel(directive);
      } else {
        byPrefix.put(parts[0].strip(), parseLevel(parts[1]));
      }
    }
    return new LogFilter(level, Collections.unmodifiableSortedMap(byPrefix));
  }

  private static Level parseLevel(String word) {
    return Stream.of(Level.values())
        .filter(level -> level.name().equalsIgnoreCase(word.strip()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown log level `%s`, expected one of %s"
                    .formatted(word, List.of(Level.values()))));
  }

  public Level levelOf(String logger) {
    // Longer prefixes of a name sort later, so reverse order finds the longest match first.
    for (var prefix : byPrefix.reversed().entrySet()) {
      if (logger.startsWith(prefix.getKey())) {
        return prefix.getValue();
      }
    }
    return level;
  }

  /** Returns every log level in this filter: the default level and the per-logger overrides. */
  public Stream<Level> levels() {
    return Stream.concat(Stream.of(level), byPrefix.values().stream());
  }

  /** Returns the text that {@link #parse} accepts. */
  @Override
  public String toString() {
    var text = new StringBuilder(level.name());
    byPrefix.forEach((prefix, own) -> text.append(',').append(prefix).append('=').append(own));
    return text.toString();
  }
}
