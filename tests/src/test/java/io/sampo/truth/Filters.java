package io.sampo.truth;

import static io.qdrant.client.ConditionFactory.isEmpty;
import static io.qdrant.client.ConditionFactory.match;
import static io.qdrant.client.ConditionFactory.matchKeyword;
import static io.qdrant.client.ConditionFactory.matchKeywords;
import static io.qdrant.client.ConditionFactory.range;

import com.fasterxml.jackson.databind.JsonNode;
import io.qdrant.client.grpc.Common;
import io.sampo.harness.Json;
import java.util.List;

/**
 * Evaluates a data set's REST filters naively, as a reference, and converts them to gRPC. Supports
 * only the conditions that the data sets use.
 */
public final class Filters {
  private Filters() {}

  /** Returns whether a payload matches the filter. */
  static boolean matches(JsonNode filter, JsonNode payload) {
    return filter.path("must").valueStream().allMatch(condition -> holds(condition, payload))
        && filter.path("must_not").valueStream().noneMatch(condition -> holds(condition, payload));
  }

  private static boolean holds(JsonNode condition, JsonNode payload) {
    if (condition.has("is_empty")) {
      var value = payload.path(condition.at("/is_empty/key").textValue());
      return value.isMissingNode() || value.isNull() || (value.isArray() && value.isEmpty());
    }
    var value = payload.path(condition.path("key").textValue());
    var values = value.isArray() ? Json.elements(value) : List.of(value);
    return values.stream().anyMatch(one -> holdsFor(condition, one));
  }

  private static boolean holdsFor(JsonNode condition, JsonNode value) {
    var match = condition.path("match");
    if (match.has("value")) {
      return value.equals(match.get("value"));
    }
    if (match.has("any")) {
      return match.get("any").valueStream().anyMatch(value::equals);
    }
    var range = condition.path("range");
    if (range.has("gte")) {
      return value.isNumber() && value.doubleValue() >= range.get("gte").doubleValue();
    }
    throw new IllegalArgumentException("a condition this program does not know: " + condition);
  }

  /** Converts a REST filter to its gRPC message. */
  public static Common.Filter toGrpc(JsonNode filter) {
    var message = Common.Filter.newBuilder();
    filter.path("must").forEach(condition -> message.addMust(conditionToGrpc(condition)));
    filter.path("must_not").forEach(condition -> message.addMustNot(conditionToGrpc(condition)));
    return message.build();
  }

  private static Common.Condition conditionToGrpc(JsonNode condition) {
    if (condition.has("is_empty")) {
      return isEmpty(condition.at("/is_empty/key").textValue());
    }
    var key = condition.path("key").textValue();
    var match = condition.path("match");
    if (match.has("any")) {
      return matchKeywords(key, match.get("any").valueStream().map(JsonNode::textValue).toList());
    }
    if (match.path("value").isTextual()) {
      return matchKeyword(key, match.get("value").textValue());
    }
    if (match.path("value").isBoolean()) {
      return match(key, match.get("value").booleanValue());
    }
    if (condition.at("/range/gte").isNumber()) {
      return range(
          key, Common.Range.newBuilder().setGte(condition.at("/range/gte").doubleValue()).build());
    }
    throw new IllegalArgumentException("a condition this program does not know: " + condition);
  }
}
