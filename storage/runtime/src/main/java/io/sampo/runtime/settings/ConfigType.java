package io.sampo.runtime.settings;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** The type of a node setting: its syntax, and the Java value that a valid text becomes. */
public record ConfigType<T>(ConfigSyntax syntax, Function<Object, T> convert) {
  public static final ConfigType<Boolean> FLAG = of(new ConfigSyntax.Flag(), Boolean.class);
  public static final ConfigType<String> TEXT = of(new ConfigSyntax.Text(), String.class);
  public static final ConfigType<String> TREE = of(new ConfigSyntax.Tree(), String.class);
  public static final ConfigType<String> METRIC_NAME =
      of(new ConfigSyntax.MetricName(), String.class);
  public static final ConfigType<ObjectNode> OPTIONS =
      of(new ConfigSyntax.Options(), ObjectNode.class);

  /** Distinct texts, none of them blank. */
  public static final ConfigType<List<String>> TEXT_LIST =
      of(new ConfigSyntax.TextList(), String.class).map(ConfigType::split);

  /** A log level in upper case, or {@code OFF}. */
  public static final ConfigType<String> LOG_LEVEL = of(new ConfigSyntax.LogLevel(), String.class);

  private static <T> ConfigType<T> of(ConfigSyntax syntax, Class<T> parsed) {
    return new ConfigType<>(syntax, parsed::cast);
  }

  public static ConfigType<Long> longInteger(long min, long max) {
    return of(new ConfigSyntax.IntegerRange(min, max), Long.class);
  }

  public static ConfigType<Long> atLeast(long min) {
    return longInteger(min, Long.MAX_VALUE);
  }

  public static ConfigType<Integer> integer(int min, int max) {
    return longInteger(min, max).map(Long::intValue);
  }

  public static ConfigType<Double> decimal(double min, double max) {
    return of(new ConfigSyntax.Decimal(min, max), Double.class);
  }

  public static ConfigType<Duration> seconds(long min, long max) {
    return longInteger(min, max).map(Duration::ofSeconds);
  }

  public static ConfigType<Duration> millis(long min, long max) {
    return longInteger(min, max).map(Duration::ofMillis);
  }

  /** A size that is written in MiB and read in bytes. */
  public static ConfigType<Long> megabytes(long min, long max) {
    return longInteger(min, max).map(size -> size << 20);
  }

  public static ConfigType<String> oneOf(String... words) {
    return of(new ConfigSyntax.OneOf(new LinkedHashSet<>(List.of(words))), String.class);
  }

  /** One of these constants, written in lower case. */
  @SafeVarargs
  public static <E extends Enum<E>> ConfigType<E> oneOf(E... constants) {
    var byWord = new LinkedHashMap<String, E>();
    for (var constant : constants) {
      byWord.put(constant.name().toLowerCase(Locale.ROOT), constant);
    }
    return new ConfigType<>(
        new ConfigSyntax.OneOf(byWord.keySet()), word -> Objects.requireNonNull(byWord.get(word)));
  }

  /** Returns a type with the same syntax, whose values are converted further. */
  public <U> ConfigType<U> map(Function<T, U> next) {
    return new ConfigType<>(syntax, convert.andThen(next));
  }

  private static List<String> split(String text) {
    return Stream.of(text.split(","))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .distinct()
        .toList();
  }
}
