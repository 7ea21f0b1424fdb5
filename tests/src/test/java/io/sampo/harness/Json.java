package io.sampo.harness;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;

/** Builds and compares JSON. */
public final class Json {
  public static final ObjectMapper MAPPER = new ObjectMapper();

  private Json() {}

  /** Returns an object of alternating names and values. */
  public static ObjectNode object(Object... members) {
    var object = MAPPER.createObjectNode();
    for (int i = 0; i < members.length; i += 2) {
      object.set((String) members[i], of(members[i + 1]));
    }
    return object;
  }

  public static JsonNode of(Object value) {
    return value instanceof JsonNode node ? node : MAPPER.valueToTree(value);
  }

  public static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new Violation("a text is not JSON", text + ": " + e.getOriginalMessage());
    }
  }

  /** Parses JSON that is written with single quotes. */
  public static JsonNode quoted(String text) {
    return parse(text.replace('\'', '"'));
  }

  /** Sets the value at a path such as {@code hnsw_config/m}, and returns {@code root}. */
  public static ObjectNode put(ObjectNode root, String path, JsonNode value) {
    var names = path.split("/", -1);
    var parent = root;
    for (int i = 0; i < names.length - 1; i++) {
      parent = parent.withObjectProperty(names[i]);
    }
    parent.set(names[names.length - 1], value);
    return root;
  }

  public static List<JsonNode> elements(JsonNode array) {
    return array.valueStream().collect(Collectors.toCollection(ArrayList::new));
  }

  /** Returns the elements of an array in which a member has this text. */
  public static Stream<JsonNode> where(JsonNode array, String member, Object text) {
    return array.valueStream().filter(one -> one.path(member).asText().equals(text.toString()));
  }

  /** Reads a file of the class path. */
  public static JsonNode resource(String name) {
    return Uncheck.get(() -> MAPPER.readTree(Json.class.getResourceAsStream(name)));
  }

  /** Returns an array with an element for each number from {@code from} to below {@code to}. */
  public static String array(int from, int to, IntFunction<String> element) {
    return IntStream.range(from, to).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
  }

  /**
   * Returns the body of an upsert, with a point for each id from {@code from} to below {@code to}.
   */
  public static String points(int from, int to, IntFunction<String> point) {
    return "{'points': " + array(from, to, point) + "}";
  }

  public static NavigableSet<String> names(JsonNode object) {
    var names = new TreeSet<String>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  /** Returns whether {@code actual} has all that {@code expected} has. Null means absent. */
  public static boolean includes(JsonNode actual, JsonNode expected) {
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
