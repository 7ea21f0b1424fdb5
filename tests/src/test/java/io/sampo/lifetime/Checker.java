package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.sampo.harness.Json;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares what a server returns with the states that it may be in. */
final class Checker {
  private Checker() {}

  /**
   * Returns the outcomes that have the reported definition, and fails if there is none.
   *
   * @param keys the shard keys that serve requests
   */
  static List<Model> withDefinition(List<Model> outcomes, JsonNode info, Set<String> keys) {
    if (info.path("status").asText().equals("red")) {
      throw new Violation("the collection is red", info.path("optimizer_status").toString());
    }
    var matching = outcomes.stream().filter(one -> difference(one, info, keys).isEmpty()).toList();
    if (matching.isEmpty()) {
      throw difference(outcomes.getLast(), info, keys).orElseThrow();
    }
    return matching;
  }

  private static Optional<Violation> difference(Model model, JsonNode info, Set<String> keys) {
    var config = asPatch(info.path("config"));
    var vectors = new TreeMap<String, Shape>();
    config.path("vectors").forEachEntry((name, params) -> vectors.put(name, Shape.of(params)));
    Json.names(config.path("sparse_vectors")).forEach(name -> vectors.put(name, Shape.SPARSE));
    if (!vectors.equals(model.vectors)) {
      return differ("the vectors' definitions differ", vectors, model.vectors);
    }
    var indexes = info.path("payload_schema");
    if (!Json.names(indexes).equals(model.indexes.keySet())
        || !model.indexes.entrySet().stream()
            .allMatch(index -> isIndex(indexes.path(index.getKey()), index.getValue()))) {
      return differ("the payload indexes differ", indexes, model.indexes);
    }
    if (!keys.equals(model.keys)) {
      return differ("the shard keys differ", keys, model.keys);
    }
    for (var setting : model.settings.entrySet()) {
      var actual = config.at("/" + setting.getKey());
      var given = setting.getValue();
      if (!Json.includes(actual, given.asText().equals("Disabled") ? NullNode.instance : given)) {
        return differ("a setting differs", actual, setting);
      }
    }
    return Optional.empty();
  }

  private static boolean isIndex(JsonNode actual, JsonNode schema) {
    return actual.path("data_type").equals(schema.path("type"))
        && (schema.size() == 1 || Json.includes(actual.path("params"), schema));
  }

  /** Arranges a collection's configuration as a PATCH has it. */
  private static JsonNode asPatch(JsonNode config) {
    var dense = config.at("/params/vectors");
    var patch = Json.object();
    config.properties().forEach(member -> patch.set(member.getKey(), member.getValue()));
    patch.set("vectors", dense.has("size") ? Json.object("", dense) : dense);
    patch.set("sparse_vectors", config.at("/params/sparse_vectors"));
    patch.set("optimizers_config", config.path("optimizer_config"));
    patch.put("rescoring_strategy", config.path("rescoring_strategy").asText("auto"));
    return patch;
  }

  private static Optional<Violation> differ(String kind, Object actual, Object expected) {
    return Optional.of(new Violation(kind, "got " + actual + ", expected " + expected));
  }

  /**
   * Requires each point to be as in one of the outcomes, and returns the last outcome with the
   * points that were found. Points may differ in their outcome, since no request is atomic.
   */
  static Model withPoints(List<Model> outcomes, Map<Place, JsonNode> found) {
    var places = new TreeSet<>(found.keySet());
    outcomes.forEach(outcome -> places.addAll(outcome.points.keySet()));
    return outcomes
        .getLast()
        .with(result -> {
          outcomes.forEach(outcome -> result.expired.putAll(outcome.expired));
          for (var place : places) {
            var read = found.get(place);
            var point = outcomeOf(place, read, outcomes).points.get(place);
            if (point == null || read == null) {
              result.points.remove(place);
            } else {
              point.pin(read);
              result.put(place, point);
            }
          }
        });
  }

  private static Model outcomeOf(Place place, @Nullable JsonNode read, List<Model> outcomes) {
    for (var outcome : outcomes.reversed()) {
      if (difference(outcome, place, read).isEmpty()) {
        return outcome;
      }
    }
    var expected = outcomes.stream().map(one -> String.valueOf(one.points.get(place))).distinct();
    throw new Violation(
        difference(outcomes.getLast(), place, read).orElseThrow(),
        "%s is %s, expected %s".formatted(place, read, String.join(" or ", expected.toList())));
  }

  private static Optional<String> difference(Model model, Place place, @Nullable JsonNode read) {
    var point = model.points.get(place);
    if (point != null) {
      return read == null ? Optional.of("a point is missing") : point.differenceFrom(read);
    }
    boolean mayHaveReturned = !model.expires() && model.expired.containsKey(place);
    return Waits.unless(read == null || mayHaveReturned, "a point should not exist");
  }
}
