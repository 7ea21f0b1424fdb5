package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;

/** A filter, and what it means. */
record Condition(JsonNode json, BiPredicate<Place, Point> holds) {
  static final Condition ALL = new Condition(Json.object(), (_, _) -> true);

  static Condition among(Collection<Place> places) {
    return must(Json.object("has_id", Place.json(places)), (place, _) -> places.contains(place));
  }

  static Condition draw(Dice dice, Model model, String key) {
    var one = drawSimple(dice.fork(), model, key);
    var other = drawSimple(dice.fork(), model, key);
    return switch (dice.below(6)) {
      case 0 ->
          new Condition(
              Json.object("should", List.of(one.json, other.json)), one.holds.or(other.holds));
      case 1 ->
          new Condition(
              Json.object("must", List.of(one.json), "must_not", List.of(other.json)),
              one.holds.and(other.holds.negate()));
      default -> one;
    };
  }

  private static Condition drawSimple(Dice dice, Model model, String key) {
    int number = dice.below(Payloads.NUMBERS);
    var tag = dice.pick(Payloads.TAGS);
    var vector = dice.pick(model.vectors.keySet());
    return switch (dice.below(8)) {
      case 0, 1 -> equal(Payloads.TAG, tag);
      case 2 -> equal(Payloads.NUMBER, number);
      case 3 ->
          must(
              Json.object("key", Payloads.NUMBER, "range", Json.object("gt", number)),
              (_, point) -> point.payload().path(Payloads.NUMBER).asInt(-1) > number);
      case 4 -> equal(Payloads.NESTED + ".x", true);
      case 5 ->
          must(
              Json.object("is_empty", Json.object("key", Payloads.TAG)),
              (_, point) -> !point.payload().has(Payloads.TAG));
      case 6 ->
          must(
              Json.object("has_vector", vector), (_, point) -> point.vectors().containsKey(vector));
      default -> among(dice.some(Keys.places(key, model.traits), 6));
    };
  }

  private static Condition equal(String field, Object value) {
    var pointer = "/" + field.replace('.', '/');
    var wanted = Json.of(value);
    return must(
        Json.object("key", field, "match", Json.object("value", value)),
        (_, point) -> point.payload().at(pointer).equals(wanted));
  }

  static Condition must(JsonNode clause, BiPredicate<Place, Point> holds) {
    return new Condition(Json.object("must", List.of(clause)), holds);
  }
}
