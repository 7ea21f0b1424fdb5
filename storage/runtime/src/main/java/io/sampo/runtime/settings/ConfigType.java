package io.sampo.runtime.settings;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The type of a node setting: the texts that it accepts, and the Java value that they become.
 *
 * @param rule describes the valid texts, to append to an error message
 * @param parser returns a Boolean, Long, Double, String or ObjectNode, or empty for an invalid text
 * @param convert turns what the parser has returned into the value that the code reads
 */
public record ConfigType<T>(
    Shape shape, String rule, Function<String, Optional<?>> parser, Function<Object, T> convert) {
  /** What a file may hold in the place of a value. */
  public enum Shape {
    /** One word or number. */
    WORD,
    /** One text, which may be empty. */
    TEXT,
    /** A YAML list of strings, or one string with commas. Parsed as the latter. */
    LIST,
    /** Fields for another server: a section of plain values, or one string with a JSON object. */
    OPTIONS,
    /** A section whose contents are not validated. */
    TREE
  }

  private static final Pattern METRIC_PREFIX = Pattern.compile("([a-zA-Z_:][a-zA-Z0-9_:]*)?");
  private static final List<String> LOG_LEVELS =
      List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF");

  public static final ConfigType<Boolean> FLAG =
      new ConfigType<>(
          Shape.WORD, "must be true or false", ConfigType::parseFlag, Boolean.class::cast);
  public static final ConfigType<String> TEXT = text(Shape.TEXT, "must be a text", Optional::of);
  public static final ConfigType<String> TREE = text(Shape.TREE, "must be a section", Optional::of);
  public static final ConfigType<ObjectNode> OPTIONS =
      new ConfigType<>(
          Shape.OPTIONS,
          "must be a section of plain values, or a JSON object in a string",
          OptionValues::parse,
          ObjectNode.class::cast);

  /** A Prometheus metric name prefix, which may be empty. */
  public static final ConfigType<String> METRIC_NAME =
      text(
          Shape.TEXT,
          "must begin with a letter and go on with letters, digits and _",
          text -> Optional.of(text).filter(METRIC_PREFIX.asMatchPredicate()));

  /** Distinct texts, none of them blank. */
  public static final ConfigType<List<String>> TEXT_LIST =
      text(Shape.LIST, "must be a list of strings", Optional::of).map(ConfigType::split);

  /**
   * A log level in upper case, or {@code OFF}. Qdrant's per-module syntax, such as {@code
   * info,raft=warn}, is accepted, but only the global level is used.
   */
  public static final ConfigType<String> LOG_LEVEL =
      text(Shape.WORD, "must be one of " + String.join(", ", LOG_LEVELS), ConfigType::parseLevel);

  private static ConfigType<String> text(
      Shape shape, String rule, Function<String, Optional<?>> parser) {
    return new ConfigType<>(shape, rule, parser, String.class::cast);
  }

  /** An integer within inclusive bounds. */
  public static ConfigType<Long> longInteger(long min, long max) {
    var range = max == Long.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max;
    return new ConfigType<>(
        Shape.WORD,
        "must be an integer " + range,
        text ->
            parseNumber(text, digits -> new BigDecimal(digits).longValueExact())
                .filter(number -> number >= min && number <= max),
        Long.class::cast);
  }

  public static ConfigType<Long> atLeast(long min) {
    return longInteger(min, Long.MAX_VALUE);
  }

  public static ConfigType<Integer> integer(int min, int max) {
    return longInteger(min, max).map(Long::intValue);
  }

  public static ConfigType<Double> decimal(double min, double max) {
    return new ConfigType<>(
        Shape.WORD,
        "must be a number from " + min + " to " + max,
        text -> parseNumber(text, Double::valueOf).filter(number -> number >= min && number <= max),
        Double.class::cast);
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

  /** One of these words, ignoring case. */
  public static ConfigType<String> oneOf(String... words) {
    return text(
        Shape.WORD,
        "must be one of " + String.join(", ", words),
        text -> Stream.of(words).filter(text.strip()::equalsIgnoreCase).findFirst());
  }

  /** One of these constants, written in lower case. */
  @SafeVarargs
  public static <E extends Enum<E>> ConfigType<E> oneOf(E... constants) {
    var byWord = new LinkedHashMap<String, E>();
    for (var constant : constants) {
      byWord.put(constant.name().toLowerCase(Locale.ROOT), constant);
    }
    return oneOf(byWord.keySet().toArray(String[]::new))
        .map(word -> Objects.requireNonNull(byWord.get(word)));
  }

  /** Returns a type that accepts the same texts, whose values are converted further. */
  public <U> ConfigType<U> map(Function<T, U> next) {
    return new ConfigType<>(shape, rule, parser, convert.andThen(next));
  }

  /** Parses and converts a text. Returns empty if it is invalid. */
  public Optional<T> read(String text) {
    return parser.apply(text).map(convert);
  }

  private static Optional<Boolean> parseFlag(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "1", "yes", "on" -> Optional.of(true);
      case "false", "0", "no", "off" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** Removes a number's separators, and converts YAML's hexadecimal and octal integers. */
  private static <N> Optional<N> parseNumber(String text, Function<String, N> fromDecimal) {
    var number = text.strip().replace("_", "");
    int radix = number.startsWith("0x") ? 16 : number.startsWith("0o") ? 8 : 10;
    try {
      var digits = radix == 10 ? number : Long.toString(Long.parseLong(number.substring(2), radix));
      return Optional.of(fromDecimal.apply(digits));
    } catch (NumberFormatException | ArithmeticException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> parseLevel(String text) {
    var global = Stream.of(text.split(",", -1)).filter(part -> !part.contains("=")).findFirst();
    return Optional.of(global.orElse("INFO").strip().toUpperCase(Locale.ROOT))
        .filter(LOG_LEVELS::contains);
  }

  private static List<String> split(String text) {
    return Stream.of(text.split(","))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .distinct()
        .toList();
  }
}
