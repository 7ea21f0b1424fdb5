package io.sampo.node.cli.admin;

import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.JsonValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The payload keys that a vector embeds. Every command builds a model's input with this class. */
public record TextSource(List<PayloadKey> keys) {
  public TextSource {
    keys = List.copyOf(keys);
  }

  /** Parses paths such as {@code title} and {@code page.body}. */
  public static TextSource parse(List<String> paths) {
    return new TextSource(paths.stream().map(PayloadKey::parse).toList());
  }

  /** Returns the text of a payload whose values have the types of {@link JsonValues}. */
  public Optional<String> text(Map<String, ? extends @Nullable Object> payload)
      throws BadValueException {
    return join(key -> key.find(payload));
  }

  /**
   * Returns the keys' values, and the elements of lists, each on its own line. It is empty if all
   * are missing or blank.
   *
   * @throws BadValueException for an object or a list of lists
   */
  public Optional<String> join(Function<PayloadKey, @Nullable Object> values)
      throws BadValueException {
    var lines = new ArrayList<String>();
    for (var key : keys) {
      var value = values.apply(key);
      if (value instanceof List<?> list) {
        for (var element : list) {
          add(element, lines);
        }
      } else {
        add(value, lines);
      }
    }
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            TextSearch.normalize(lines.size() == 1 ? lines.getFirst() : String.join("\n", lines)));
  }

  private static void add(@Nullable Object value, List<String> lines) throws BadValueException {
    if (value instanceof List || value instanceof Map || value instanceof float[]) {
      throw new BadValueException(JsonValues.quote(value) + " is not a text");
    }
    // pandas writes NaN for a missing text, and a payload stores that as null.
    boolean missing = value instanceof Number number && !Double.isFinite(number.doubleValue());
    if (value != null && !missing && !value.toString().isBlank()) {
      lines.add(value.toString());
    }
  }

  /** Names the keys for a message. */
  @Override
  public String toString() {
    return keys.stream()
        .map(key -> "'" + String.join(".", key.parts()) + "'")
        .collect(Collectors.joining(", "));
  }
}
