package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Violation;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads that show whether the shards have the vectors and payload indexes that the catalog reports.
 * Each covers the points of one shard key.
 */
final class Probes {
  private final Life life;
  private final Model model;
  private final Dice dice;
  private final String key;

  private Probes(Life life, Dice dice, String key) {
    this.life = life;
    this.model = life.model;
    this.dice = dice;
    this.key = key;
  }

  /** Tries a filter, one vector and one index. */
  static void some(Life life, Dice dice) {
    var probes = new Probes(life, dice, dice.pick(life.model.writableKeys()));
    probes.count(Condition.draw(dice.fork(), life.model, probes.key));
    probes.retrieve();
    probes.search(dice.pick(life.model.vectors.keySet()));
    dice.some(life.model.indexes.keySet(), 1).forEach(probes::useIndex);
  }

  /** Tries every vector and index in every key. */
  static void all(Life life, Dice dice) {
    for (var key : life.model.writableKeys()) {
      var probes = new Probes(life, dice, key);
      life.model.vectors.keySet().forEach(probes::search);
      life.model.indexes.keySet().forEach(probes::useIndex);
    }
  }

  private JsonNode read(Route route, Condition condition, ObjectNode members) {
    var body = Keys.select(key, members);
    body.set("filter", Keys.confine(key, model.traits, condition.json()));
    return life.read(route.at(life.address()).body(body));
  }

  private void count(Condition condition) {
    int count = read(Route.COUNT, condition, Json.object("exact", true)).path("count").asInt();
    var expected = model.matching(key, condition);
    Violation.require(
        count == expected.size(),
        "a count differs",
        "%d for %s, not %s",
        count,
        condition.json(),
        expected);
  }

  private void retrieve() {
    var places = dice.some(Keys.places(key, model.traits), 8);
    var body =
        Keys.select(
            key, Json.object("ids", Place.json(places), "with_vector", true, "with_payload", true));
    var found = new TreeMap<Place, JsonNode>();
    life.read(Route.RETRIEVE.at(life.address()).body(body))
        .forEach(point -> found.put(life.placeOf(point), point));
    var listed = model.with(part -> part.removeIf((place, _) -> !places.contains(place)));
    Checker.withPoints(List.of(listed), found);
  }

  private void search(String name) {
    var shape = Objects.requireNonNull(model.vectors.get(name));
    var query = shape.drawValue(dice.fork());
    var expected = new TreeMap<Place, Double>();
    for (var place : model.matching(key, Condition.ALL)) {
      var value = model.point(place).vectors().get(name);
      if (value != null) {
        Scores.of(shape, query, value.stored()).ifPresent(score -> expected.put(place, score));
      }
    }
    boolean exact = dice.oneIn(2) || !(shape.isSparse() || life.traits.cold());
    var body = Json.object("query", query, "using", name, "limit", Life.EVERYTHING);
    body.putObject("params").put("exact", exact);
    var hits = Json.elements(read(Route.QUERY, Condition.ALL, body).path("points"));
    Violation.requireEqual(
        "a search finds other points",
        hits.stream().map(life::placeOf).sorted().toList(),
        List.copyOf(expected.keySet()));
    boolean weighted = model.setting("sparse_vectors/" + name + "/modifier").asText().equals("idf");
    double scale = expected.values().stream().mapToDouble(Math::abs).max().orElse(0);
    for (var hit : exact && !weighted ? hits : List.<JsonNode>of()) {
      double score = expected.getOrDefault(life.placeOf(hit), 0.0);
      if (Math.abs(hit.path("score").asDouble() - score) > Scores.tolerance(shape, query, scale)) {
        throw new Violation(
            "a score differs", "%s of %s for %s, expected %s".formatted(hit, shape, query, score));
      }
    }
  }

  private void useIndex(String field) {
    var schema = Objects.requireNonNull(model.indexes.get(field));
    var type = schema.path("type").asText();
    if (type.matches("keyword|bool") || schema.path("lookup").asBoolean()) {
      facet(field);
    }
    if (type.matches("float|datetime") || schema.path("range").asBoolean()) {
      order(field);
    }
    if (type.equals("text")) {
      // Only a prefix index finds the first, and only one that keeps the case omits "Red fox".
      var text = schema.path("tokenizer").asText().equals("prefix") ? "fo" : "red";
      count(
          Condition.must(
              Json.object("key", field, "match", Json.object("text", text)),
              (_, point) -> point.payload().path(field).asText().contains(text)));
    }
  }

  private void facet(String field) {
    var actual = new TreeMap<String, Integer>();
    for (var hit :
        read(Route.FACET, Condition.ALL, Json.object("key", field, "exact", true)).path("hits")) {
      if (hit.path("count").asInt() > 0) {
        actual.put(hit.path("value").asText(), hit.path("count").asInt());
      }
    }
    var expected = new TreeMap<String, Integer>();
    values(field).forEach(value -> expected.merge(value, 1, Integer::sum));
    Violation.requireEqual("a facet differs", actual, expected);
  }

  private void order(String field) {
    var page =
        read(Route.SCROLL, Condition.ALL, Json.object("order_by", field, "limit", Life.EVERYTHING));
    Violation.requireEqual(
        "an ordered scroll differs",
        Json.elements(page.path("points")).stream()
            .map(point -> point.path("payload").path(field).asText())
            .toList(),
        values(field).sorted().toList());
  }

  private Stream<String> values(String field) {
    return model.matching(key, Condition.ALL).stream()
        .map(place -> model.point(place).payload().at("/" + field.replace('.', '/')))
        .filter(value -> !value.isMissingNode())
        .map(JsonNode::asText);
  }
}
