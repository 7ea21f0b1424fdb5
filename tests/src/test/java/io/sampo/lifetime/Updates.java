package io.sampo.lifetime;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Draws operations on the points of one shard key, for a model in its present state. */
final class Updates {
  private final Dice dice;
  private final Model model;
  private final String key;
  private final boolean mayMiss;

  /** The edits that also reach expired points, if they select by filter. */
  private static final Set<Route> DELETIONS =
      Set.of(Route.DELETE_VECTORS, Route.DELETE_PAYLOAD, Route.CLEAR_PAYLOAD);

  /** The points that an edit selects, and the members of its body that say so. */
  private record Selection(
      ObjectNode body,
      List<Place> places,
      BiPredicate<Place, Point> filter,
      int changed,
      boolean misses) {}

  /**
   * Creates a generator.
   *
   * @param mayMiss whether an edit may name a point that does not exist
   */
  Updates(Dice dice, Model model, String key, boolean mayMiss) {
    this.dice = dice;
    this.model = model;
    this.key = key;
    this.mayMiss = mayMiss;
  }

  /** Draws an operation of that route, or an upsert if there is no point to change. */
  Update draw(Route route) {
    if (model.matching(key, Condition.ALL).isEmpty()) {
      return fill();
    }
    return switch (route) {
      case UPSERT -> upsert();
      case DELETE -> delete();
      case UPDATE_VECTORS -> updateVectors();
      case DELETE_VECTORS -> deleteVectors();
      case SET_PAYLOAD -> setPayload();
      case OVERWRITE_PAYLOAD -> {
        var payload = Payloads.draw(dice.fork());
        yield editPayload(
            route, Json.object("payload", payload), p -> p.removeAll().setAll(payload));
      }
      case DELETE_PAYLOAD -> deletePayload();
      case CLEAR_PAYLOAD -> editPayload(route, Json.object(), ObjectNode::removeAll);
      default -> throw new IllegalArgumentException(route + " is not an operation on points");
    };
  }

  /** Upserts all points of the key. */
  Update fill() {
    return upsert(places(), "upsert", null);
  }

  Update plainUpsert() {
    return upsert(dice.some(places(), 3), "upsert", null);
  }

  private Update upsert() {
    var places = dice.some(places(), dice.oneIn(4) ? places().size() : 5);
    var mode = dice.pick(List.of("upsert", "upsert", "upsert", "insert_only", "update_only"));
    var condition = condition();
    return upsert(places, mode, dice.oneIn(5) && !mode.equals("insert_only") ? condition : null);
  }

  private Update upsert(List<Place> places, String mode, @Nullable Condition condition) {
    boolean columns = dice.oneIn(6);
    var all = new LinkedHashMap<Place, Point>();
    var taken = new TreeMap<Place, Point>();
    for (var place : places) {
      var own = dice.fork();
      var payload = Payloads.draw(own);
      var names = model.vectors.keySet().stream().filter(_ -> columns || !own.oneIn(8)).toList();
      var point = new Point(payload, values(own, names));
      all.put(place, point);
      var old = model.points.get(place);
      if (old == null
          ? !mode.equals("update_only")
          : !mode.equals("insert_only")
              && (condition == null || condition.holds().test(place, old))) {
        taken.put(place, point);
      }
    }
    var body = columns ? Json.object("batch", columns(all)) : Json.object("points", rows(all));
    if (!mode.equals("upsert")) {
      body.put("update_mode", mode);
    }
    if (condition != null) {
      body.set("update_filter", condition.json());
    }
    int changed = condition == null && mode.equals("upsert") ? Update.UNCONDITIONAL : taken.size();
    return new Update(Route.UPSERT, select(body), next -> taken.forEach(next::put), changed, false);
  }

  private static List<ObjectNode> rows(Map<Place, Point> points) {
    var rows = new ArrayList<ObjectNode>();
    points.forEach(
        (place, point) -> rows.add(row(place, point.vectors()).set("payload", point.payload())));
    return rows;
  }

  private static ObjectNode row(Place place, Map<String, Value> vectors) {
    var json = Json.object();
    vectors.forEach((name, value) -> json.set(name, value.written()));
    return Json.object("id", place.json(), "vector", json);
  }

  private static ObjectNode columns(Map<Place, Point> points) {
    var vectors = Json.object();
    for (var point : points.values()) {
      point
          .vectors()
          .forEach((name, value) -> vectors.withArrayProperty(name).add(value.written()));
    }
    var payloads = points.values().stream().map(Point::payload).toList();
    return Json.object(
        "ids", Place.json(points.keySet()), "vectors", vectors, "payloads", payloads);
  }

  private Update delete() {
    var condition = condition();
    if (dice.oneIn(2)) {
      return deleteIds(dice.some(places(), 3));
    }
    return new Update(
        Route.DELETE,
        select(Json.object("filter", Keys.confine(key, model.traits, condition.json()))),
        next -> next.removeIf(condition.holds().and((place, _) -> place.key().equals(key))),
        model.matching(key, condition).size(),
        false);
  }

  Update deleteIds(List<Place> places) {
    return new Update(
        Route.DELETE,
        select(Json.object("points", Place.json(places))),
        next -> next.removeIf((place, _) -> places.contains(place)),
        Update.UNCONDITIONAL,
        false);
  }

  private Update updateVectors() {
    var drawn = condition();
    boolean conditional = dice.oneIn(4);
    var condition = conditional ? drawn : Condition.ALL;
    var listed = listed(mayMiss && !conditional);
    var rows = new ArrayList<ObjectNode>();
    var taken = new TreeMap<Place, Map<String, Value>>();
    for (var place : listed) {
      var own = dice.fork();
      var values = values(own, own.some(model.vectors.keySet(), 3));
      rows.add(row(place, values));
      if (model.points.containsKey(place) && condition.holds().test(place, model.point(place))) {
        taken.put(place, values);
      }
    }
    var body = Json.object("points", rows);
    if (conditional) {
      body.set("update_filter", condition.json());
    }
    return new Update(
        Route.UPDATE_VECTORS,
        select(body),
        next ->
            taken.forEach((place, values) ->
                next.put(place, next.point(place).editVectors(all -> all.putAll(values)))),
        conditional ? taken.size() : Update.UNCONDITIONAL,
        !model.points.keySet().containsAll(listed));
  }

  private Update deleteVectors() {
    var names = dice.some(model.vectors.keySet(), 2);
    return edit(
        Route.DELETE_VECTORS,
        Json.object("vector", names),
        point -> point.editVectors(all -> names.forEach(all::remove)));
  }

  private Update setPayload() {
    var nested = Payloads.drawNested(dice);
    if (dice.oneIn(3)) {
      return editPayload(
          Route.SET_PAYLOAD,
          Json.object("payload", nested, "key", Payloads.NESTED),
          payload -> payload.withObjectProperty(Payloads.NESTED).setAll(nested));
    }
    var set = Payloads.draw(dice.fork()).put("revision", dice.below(1_000));
    return editPayload(Route.SET_PAYLOAD, Json.object("payload", set), old -> old.setAll(set));
  }

  private Update deletePayload() {
    var nested = Payloads.NESTED + ".x";
    var keys = dice.some(List.of(Payloads.TAG, Payloads.NUMBER, Payloads.TIME, nested), 2);
    return editPayload(
        Route.DELETE_PAYLOAD,
        Json.object("keys", keys),
        payload -> {
          payload.remove(keys);
          if (keys.contains(nested) && payload.get(Payloads.NESTED) instanceof ObjectNode inner) {
            inner.remove("x");
          }
        });
  }

  private Update editPayload(Route route, ObjectNode body, Consumer<ObjectNode> edit) {
    return edit(route, body, point -> point.editPayload(edit));
  }

  private Update edit(Route route, ObjectNode body, UnaryOperator<Point> edit) {
    var selection = selection();
    body.setAll(selection.body());
    return new Update(
        route,
        select(body),
        next -> {
          selection.places().forEach(place -> next.put(place, edit.apply(next.point(place))));
          if (DELETIONS.contains(route)) {
            next.editExpired(selection.filter(), edit);
          }
        },
        selection.changed(),
        selection.misses());
  }

  private Selection selection() {
    var condition = condition();
    if (dice.oneIn(3)) {
      var places = model.matching(key, condition);
      var filter = Keys.confine(key, model.traits, condition.json());
      return new Selection(
          Json.object("filter", filter),
          places,
          (place, point) -> place.key().equals(key) && condition.holds().test(place, point),
          places.size(),
          false);
    }
    var listed = listed(mayMiss);
    var found = listed.stream().filter(model.points::containsKey).toList();
    var body = Json.object("points", Place.json(listed));
    return new Selection(
        body, found, (_, _) -> false, Update.UNCONDITIONAL, found.size() < listed.size());
  }

  private List<Place> listed(boolean alsoMissing) {
    return dice.some(
        dice.oneIn(4) && alsoMissing ? places() : model.matching(key, Condition.ALL), 4);
  }

  private Map<String, Value> values(Dice own, Collection<String> names) {
    var values = new TreeMap<String, Value>();
    for (var name : names) {
      var shape = Objects.requireNonNull(model.vectors.get(name));
      values.put(name, new Value(shape, shape.drawValue(own)));
    }
    return values;
  }

  private Condition condition() {
    return Condition.draw(dice.fork(), model, key);
  }

  private List<Place> places() {
    return Keys.places(key, model.traits);
  }

  private ObjectNode select(ObjectNode body) {
    return Keys.select(key, body);
  }
}
