package io.sampo.runtime.settings;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The texts that a configuration key accepts. */
public sealed interface ConfigSyntax {
  /** A boolean. */
  record Flag() implements ConfigSyntax {}

  /** An integer within inclusive bounds. */
  record IntegerRange(long least, long most) implements ConfigSyntax {}

  /** A decimal number within inclusive bounds. */
  record Decimal(double least, double most) implements ConfigSyntax {}

  /** Any text. */
  record Text() implements ConfigSyntax {}

  /** A YAML list of strings, or one string with commas. Read as the latter. */
  record TextList() implements ConfigSyntax {}

  /** A Prometheus metric name prefix, which may be empty. */
  record MetricName() implements ConfigSyntax {
    private static final Pattern FORM = Pattern.compile("([a-zA-Z_:][a-zA-Z0-9_:]*)?");
  }

  /** One of a fixed set of words, ignoring case. */
  record OneOf(Set<String> words) implements ConfigSyntax {
    public OneOf {
      words = Collections.unmodifiableSet(new LinkedHashSet<>(words));
    }
  }

  /**
   * A log level. Qdrant's per-module syntax, such as {@code info,raft=warn}, is accepted, but only
   * the global level is used.
   */
  record LogLevel() implements ConfigSyntax {
    private static final Set<String> WORDS =
        Set.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF");
  }

  /** Fields for another server: a section of plain values, or one string with a JSON object. */
  record Options() implements ConfigSyntax {}

  /** A section whose contents are not validated. */
  record Tree() implements ConfigSyntax {}

  /**
   * Parses the value as a Boolean, Long, Double, String or ObjectNode. Returns empty if it is
   * invalid.
   */
  default Optional<Object> read(String text) {
    return switch (this) {
      case Flag() ->
          switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "1", "yes", "on" -> Optional.of(true);
            case "false", "0", "no", "off" -> Optional.of(false);
            default -> Optional.empty();
          };
      case IntegerRange(var least, var most) -> {
        try {
          var number = new BigDecimal(inDecimal(text)).longValueExact();
          yield number < least || number > most ? Optional.empty() : Optional.of(number);
        } catch (NumberFormatException | ArithmeticException _) {
          yield Optional.empty();
        }
      }
      case Decimal(var least, var most) -> {
        try {
          var number = Double.parseDouble(inDecimal(text));
          yield number >= least && number <= most ? Optional.of(number) : Optional.empty();
        } catch (NumberFormatException _) {
          yield Optional.empty();
        }
      }
      case Text(), TextList(), Tree() -> Optional.of(text);
      case Options() -> OptionValues.parse(text).map(Object.class::cast);
      case MetricName() ->
          MetricName.FORM.matcher(text).matches() ? Optional.of(text) : Optional.empty();
      case LogLevel() -> {
        for (var part : text.split(",", -1)) {
          if (!part.contains("=")) {
            var word = part.strip().toUpperCase(Locale.ROOT);
            yield LogLevel.WORDS.contains(word) ? Optional.of(word) : Optional.empty();
          }
        }
        yield Optional.of("INFO");
      }
      case OneOf(var words) ->
          words.stream().filter(text.strip()::equalsIgnoreCase).map(Object.class::cast).findFirst();
    };
  }

  /** Removes a number's separators, and converts YAML's hexadecimal and octal integers. */
  private static String inDecimal(String text) {
    var number = text.strip().replace("_", "");
    int radix = number.startsWith("0x") ? 16 : number.startsWith("0o") ? 8 : 10;
    return radix == 10 ? number : Long.toString(Long.parseLong(number.substring(2), radix));
  }

  /** Returns a description of the valid values, to append to an error message. */
  default String rule() {
    return switch (this) {
      case Flag() -> "must be true or false";
      case IntegerRange(var least, var most) when most == Long.MAX_VALUE ->
          "must be an integer of at least " + least;
      case IntegerRange(var least, var most) -> "must be an integer from " + least + " to " + most;
      case Decimal(var least, var most) -> "must be a number from " + least + " to " + most;
      case Text() -> "must be a text";
      case TextList() -> "must be a list of strings";
      case MetricName() -> "must begin with a letter and go on with letters, digits and _";
      case OneOf(var words) -> "must be one of " + String.join(", ", words);
      case LogLevel() -> "must be one of TRACE, DEBUG, INFO, WARN, ERROR, OFF";
      case Options() -> "must be a section of plain values, or a JSON object in a string";
      case Tree() -> "must be a section";
    };
  }
}
