package io.sampo.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.manual.Page.Example;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Compares an example's output with the result that its page shows. */
final class ShownResult {

  /** The manual rounds scores to three decimals. */
  private static final double TOLERANCE = 0.001;

  private ShownResult() {}

  static void check(Example example, Path output) throws IOException {
    if (example.shownJson() != null) {
      var response = lastResponse(output);
      var context = example.code() + "returned " + response;
      assertContains(response, Json.MAPPER.readTree(example.shownJson()), context);
    }
    if (example.shownText() != null) {
      var printed = Files.readString(output);
      assertThat(pattern(example.shownText()).matcher(withSingleSpaces(printed)).matches())
          .withFailMessage(
              "%sprinted%n%sinstead of%n%s", example.code(), printed, example.shownText())
          .isTrue();
    }
  }

  /** Matches the shown text, in which an ellipsis matches anything. */
  private static Pattern pattern(String shown) {
    var parts = Arrays.stream(withSingleSpaces(shown).split("…", -1)).map(Pattern::quote);
    return Pattern.compile(parts.collect(joining(".*")), Pattern.DOTALL);
  }

  private static String withSingleSpaces(String text) {
    return text.strip()
        .lines()
        .map(line -> line.strip().replaceAll("\\s+", " "))
        .collect(joining("\n"));
  }

  private static JsonNode lastResponse(Path output) throws IOException {
    try (var responses =
        Json.MAPPER.readerFor(JsonNode.class).<JsonNode>readValues(output.toFile())) {
      return responses.readAll().getLast();
    }
  }

  /** Compares two JSON values, allowing omitted fields, and further items after an ellipsis. */
  private static void assertContains(JsonNode actual, JsonNode expected, String context) {
    assertThat(actual.getNodeType()).as(context).isEqualTo(expected.getNodeType());
    if (expected.isObject()) {
      expected.forEachEntry((name, value) -> assertContains(actual.path(name), value, context));
    } else if (expected.isArray()) {
      boolean open = expected.path(expected.size() - 1).asText().equals("…");
      int shown = expected.size() - (open ? 1 : 0);
      assertThat(actual.size()).as(context).isBetween(shown, open ? Integer.MAX_VALUE : shown);
      for (int i = 0; i < shown; i++) {
        assertContains(actual.path(i), expected.path(i), context);
      }
    } else if (expected.isNumber()) {
      assertThat(actual.asDouble()).as(context).isCloseTo(expected.asDouble(), within(TOLERANCE));
    } else {
      assertThat(actual.asText()).as(context).isEqualTo(expected.asText());
    }
  }
}
