package io.sampo.node.cli.options;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.PointId;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Parses the conditions of the dashboard's search box, which must all match. A word without a key
 * is an error here, because it names no field to search.
 */
final class ShortFilter {
  static final String HINT =
      "Write conditions such as --filter 'city:\"New York\" year>=2020' or '#42', or the API's JSON.";

  /**
   * An id, or a key with an operator and a value. A URL is neither, and a value after a space is no
   * further term.
   */
  private static final Pattern TERM =
      Pattern.compile(
          "\\G\\s*(?:#(?<id>\\S+)|(?<key>[^\\s:<>=!\"']+)\\s*(?<operator>:(?!//)|[<>]=?+|==?+)"
              + "(?:\\s+(?![\\p{L}_][\\w.]*[:<>=]))?"
              + "(?:\"(?<quoted>[^\"]*)\"|(?<bare>[^\\s\"'<>=][^\\s\"]*)))(?:\\s+|$)");

  private static final Pattern NUMBER = Pattern.compile("(0|-?[1-9]\\d*)|-?(0|[1-9]\\d*)\\.\\d+");
  private static final Map<String, String> BOUNDS =
      Map.of("<", "lt", "<=", "lte", ">", "gt", ">=", "gte");

  private ShortFilter() {}

  /** Returns the API's filter; {@code indexes} is the collection's {@code payload_schema}. */
  static JsonNode parse(String text, JsonNode indexes) {
    var must = new ArrayList<Map<String, ?>>();
    var term = TERM.matcher(text);
    int end = 0;
    while (term.find()) {
      end = term.end();
      var key = term.group("key");
      var value = term.group(key == null ? "id" : term.group("bare") == null ? "quoted" : "bare");
      if (key == null) {
        must.add(Map.of("has_id", List.of(id(value))));
      } else if (BOUNDS.containsKey(term.group("operator"))) {
        must.add(
            Map.of("key", key, "range", Map.of(BOUNDS.get(term.group("operator")), bound(value))));
      } else {
        must.add(equal(key, value, indexes.path(key).path("data_type").asText()));
      }
    }
    if (must.isEmpty() || end < text.length()) {
      throw mistake("a condition", text.substring(end));
    }
    return JsonMappers.PLAIN.valueToTree(Map.of("must", must));
  }

  private static Object id(String text) {
    if (PointId.parseUuid(text).isPresent()) {
      return text;
    } else if (text.matches("0|[1-9]\\d*") && new BigInteger(text).bitLength() <= Long.SIZE) {
      return new BigInteger(text);
    }
    throw mistake("an id, which is a number from 0 or a UUID,", text);
  }

  private static Object bound(String text) {
    var number = NUMBER.matcher(text);
    if (number.matches()) {
      return number.group(1) == null ? Double.valueOf(text) : new BigInteger(text);
    } else if (text.matches("\\d{4}-\\d\\d-\\d\\d.*")) {
      return text;
    }
    throw mistake("a number, or a date such as 2026-01-31,", text);
  }

  /** Matches the text as the type of the key's index, or else as each type that it can spell. */
  private static Map<String, ?> equal(String key, String text, String indexType) {
    var byType = new LinkedHashMap<String, Map<String, ?>>();
    if (text.equals("true") || text.equals("false")) {
      byType.put("bool", match(key, Boolean.valueOf(text)));
    }
    var number = NUMBER.matcher(text);
    if (number.matches()) {
      if (number.group(1) != null && new BigInteger(text).bitLength() < Long.SIZE) {
        byType.put("integer", match(key, Long.valueOf(text)));
      }
      double value = Double.parseDouble(text);
      if (Math.abs(value) < 0x1p53) { // beyond that, it would equal its neighbours
        byType.put("float", Map.of("key", key, "range", Map.of("gte", value, "lte", value)));
      }
    }
    // The server's advice for a missing index follows the first condition, so text comes last.
    byType.put("keyword", match(key, text));
    // A tenant's condition must not be nested.
    return byType.getOrDefault(
        byType.size() == 1 ? "keyword" : indexType, Map.of("should", byType.values()));
  }

  private static Map<String, ?> match(String key, Object value) {
    return Map.of("key", key, "match", Map.of("value", value));
  }

  private static CommandFailure mistake(String expected, String found) {
    return CommandFailure.usage(
        "--filter needs %s in place of '%s'".formatted(expected, found), HINT);
  }
}
