package io.sampo.runtime.settings;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.runtime.JsonMappers;
import java.util.Optional;

/** Reads the values of a {@link ConfigType#OPTIONS} key. */
public final class OptionValues {
  private static final ObjectReader JSON =
      JsonMappers.PLAIN.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private OptionValues() {}

  /** Parses all options, written as a JSON object. */
  static Optional<ObjectNode> parse(String text) {
    return read(text) instanceof ObjectNode options ? Optional.of(options) : Optional.empty();
  }

  /** Reads one value: as JSON if it is that, such as a number or {@code true}, or else as text. */
  public static JsonNode read(String text) {
    try {
      return text.isBlank() ? TextNode.valueOf(text) : JSON.readTree(text);
    } catch (JsonProcessingException _) {
      return TextNode.valueOf(text);
    }
  }
}
