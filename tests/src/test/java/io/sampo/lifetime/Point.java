package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Json;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A point of the model. Nobody changes its payload or its map. */
record Point(ObjectNode payload, Map<String, Value> vectors) {
  Point editPayload(Consumer<ObjectNode> edit) {
    var copy = payload.deepCopy();
    edit.accept(copy);
    return new Point(copy, vectors);
  }

  Point editVectors(Consumer<Map<String, Value>> edit) {
    var copy = new TreeMap<>(vectors);
    edit.accept(copy);
    return new Point(payload, copy);
  }

  /** Returns what is wrong with a point that the server has returned. */
  Optional<String> differenceFrom(JsonNode read) {
    if (!payload.equals(read.path("payload"))) {
      return Optional.of("a payload differs");
    }
    var found = vectorsOf(read);
    if (!Json.names(found).equals(vectors.keySet())) {
      return Optional.of("a point has other vectors");
    }
    for (var vector : vectors.entrySet()) {
      var actual = found.path(vector.getKey());
      if (!vector.getValue().accepts(actual)) {
        return Optional.of(
            vector.getValue().resembles(actual) ? "a vector's bits changed" : "a vector differs");
      }
    }
    return Optional.empty();
  }

  void pin(JsonNode read) {
    var found = vectorsOf(read);
    vectors.forEach((name, value) -> value.pin(found.path(name)));
  }

  private static JsonNode vectorsOf(JsonNode read) {
    var vector = read.path("vector");
    return vector.isArray() ? Json.object("", vector) : vector;
  }
}
