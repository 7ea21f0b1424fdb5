package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import java.util.List;

/** The payload and vectors that a read asks for, as its two selectors. */
record Content(JsonNode payload, JsonNode vectors) {
  static final Content ALL = new Content(Json.of(true), Json.of(true));

  /** Draws selectors that leave out the padding, and so keep the response small. */
  static Content draw(Dice dice) {
    var payload =
        switch (dice.below(8)) {
          case 0 -> Json.of(false);
          case 1, 2 -> Json.object("include", List.of("stamp", "owner"));
          default -> Json.object("exclude", List.of("padding"));
        };
    var some = dice.some(List.of(Space.values()), 2).stream().map(Space::json).toList();
    return new Content(payload, dice.oneIn(3) ? Json.of(some) : Json.of(dice.oneIn(2)));
  }

  ObjectNode addTo(ObjectNode body) {
    return body.setAll(Json.object("with_payload", payload, "with_vector", vectors));
  }

  boolean hasPayloadOf(JsonNode hit, Version version) {
    var expected = version.payload();
    if (payload.has("include")) {
      expected.retain(names(payload.path("include")));
    }
    expected.remove(names(payload.path("exclude")));
    return same(hit.path("payload"), payload.asBoolean(true) ? expected : Json.object());
  }

  boolean hasVectorsOf(JsonNode hit, Version version) {
    var expected = vectors.asBoolean(true) ? version.vector() : Json.object();
    return same(hit.path("vector"), vectors.isArray() ? expected.retain(names(vectors)) : expected);
  }

  private static List<String> names(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }

  private static boolean same(JsonNode actual, JsonNode expected) {
    return expected.isEmpty() ? actual.isEmpty() : expected.equals(Content::compare, actual);
  }

  private static int compare(JsonNode one, JsonNode other) {
    if (one.isNumber() && other.isNumber()) {
      return Double.compare(one.asDouble(), other.asDouble());
    }
    return one.equals(other) ? 0 : 1;
  }
}
