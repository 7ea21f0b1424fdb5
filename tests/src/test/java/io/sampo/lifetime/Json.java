package io.sampo.lifetime;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Builds and compares JSON. */
final class Json {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private Json() {}

  /** Returns an object of alternating names and values. */
  static ObjectNode object(Object... members) {
    var object = MAPPER.createObjectNode();
    for (int i = 0; i < members.length; i += 2) {
      object.set((String) members[i], of(members[i + 1]));
    }
    return object;
  }

  static JsonNode of(Object value) {
    return value instanceof JsonNode node ? node : MAPPER.valueToTree(value);
  }

  static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new Violation("a response is not JSON", text + ": " + e.getOriginalMessage());
    }
  }

  /** Parses JSON that is written with single quotes. */
  static JsonNode quoted(String text) {
    return parse(text.replace('\'', '"'));
  }

  /** Sets the value at a path such as {@code hnsw_config/m}, and returns {@code root}. */
  static ObjectNode put(ObjectNode root, String path, JsonNode value) {
    var names = path.split("/", -1);
    var parent = root;
    for (int i = 0; i < names.length - 1; i++) {
      parent = parent.withObjectProperty(names[i]);
    }
    parent.set(names[names.length - 1], value);
    return root;
  }

  static List<JsonNode> elements(JsonNode array) {
    var elements = new ArrayList<JsonNode>();
    array.forEach(elements::add);
    return elements;
  }

  static NavigableSet<String> names(JsonNode object) {
    var names = new TreeSet<String>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  /** Returns whether {@code actual} has all that {@code expected} has. Null means absent. */
  static boolean includes(JsonNode actual, JsonNode expected) {
    if (expected.isObject()) {
      return actual.isObject()
          && names(expected).stream().allMatch(n -> includes(actual.path(n), expected.path(n)));
    }
    if (expected.isNumber()) {
      return actual.isNumber() && actual.floatValue() == expected.floatValue();
    }
    return expected.isNull() ? actual.isNull() || actual.isMissingNode() : expected.equals(actual);
  }
}
