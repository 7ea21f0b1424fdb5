package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Steps that create a collection, or change its vectors, payload indexes and settings. */
final class DefinitionSteps {
  private static final List<String> VECTOR_NAMES = List.of("text", "image", "words", "extra");

  private DefinitionSteps() {}

  /** Creates the collection under its present name, and fills it. */
  static void create(Life life, Dice dice) {
    var model = drawModel(dice.fork(), life.traits);
    var body = Json.object("shard_number", dice.pick(List.of(1, 1, 2, 3)));
    body.put("sharding_method", life.traits.keyed() ? "custom" : "auto");
    model.vectors.forEach((name, shape) ->
        Json.put(
            body,
            (shape.isSparse() ? "sparse_vectors/" : "vectors/") + name,
            shape.isSparse() ? Json.object() : shape.json()));
    model.settings.forEach((path, value) -> Json.put(body, path.replace("params/", ""), value));
    life.ensure(
        Route.CREATE_COLLECTION.at(life.collection).patient().body(body),
        () -> life.exists(life.collection));
    life.model = model;
    if (life.traits.keyed()) {
      life.shards.createKey(dice, Keys.SHARED, 1);
      life.shards.createKey(dice, dice.pick(Keys.PLAIN), dice.between(1, 2));
    }
    life.model.writableKeys().forEach(key -> life.writer.fill(dice.fork(), key));
  }

  private static Model drawModel(Dice dice, Traits traits) {
    var model = new Model(traits);
    var first = traits.drawDense(dice);
    model.vectors.put(
        dice.oneIn(6) ? "" : "text",
        traits.defers() ? new Shape(Shape.Kind.DENSE, 32, first.distance(), "float32") : first);
    if (!dice.oneIn(4)) {
      model.vectors.put("words", Shape.SPARSE);
    }
    if (dice.oneIn(2)) {
      model.vectors.put("image", traits.drawDense(dice));
    }
    model.settings.put(Setting.REPLICAS, Json.of(dice.between(1, traits.peers())));
    if (dice.oneIn(3) || traits.defers() || traits.cold()) {
      model.settings.put("optimizers_config/indexing_threshold", Json.of(1));
    }
    if (traits.defers()) {
      model.settings.put(Setting.DEFERS, Json.of(true));
      model.settings.put("optimizers_config/max_segment_size", Json.of(dice.pick(List.of(2, 100))));
    }
    return model;
  }

  /** Deletes the collection, and creates another with its name. */
  static void recreate(Life life, Dice dice) {
    life.abandon();
    life.writer.freeKeys();
    create(life, dice);
  }

  static void changeSettings(Life life, Dice dice) {
    change(life, dice, 4, _ -> true);
  }

  /** Changes the settings that decide how a sparse vector is indexed and scored. */
  static void changeSparseSettings(Life life, Dice dice) {
    change(life, dice, 1, path -> path.matches("sparse_vectors/.*/(modifier|datatype)"));
  }

  static void changeOwnSettings(Life life, Dice dice) {
    change(life, dice, 1, path -> path.matches("metadata/sampo_.*|params/.*_factor"));
  }

  static void changeExpiry(Life life, Dice dice) {
    change(life, dice, 1, Model.EXPIRY::equals);
  }

  private static void change(Life life, Dice dice, int most, Predicate<String> wanted) {
    var changes = new TreeMap<String, Object>();
    var planned = life.model;
    for (var setting :
        dice.some(Setting.ALL.stream().filter(s -> wanted.test(s.path())).toList(), most)) {
      var value = dice.pick(setting.values());
      for (var path : dice.some(setting.pathsIn(planned), 1)) {
        var next = planned.with(model -> Setting.apply(model, path, value));
        if (Setting.areUsable(next)) {
          planned = next;
          changes.put(path, value);
        }
      }
    }
    if (changes.containsKey(Setting.MIN_IN_SYNC) || changes.containsKey(Setting.REPLICAS)) {
      life.shards.awaitQuiet();
      if (changes.containsKey(Setting.REPLICAS)) {
        changes.keySet().retainAll(Set.of(Setting.REPLICAS)); // new replicas take a while
      }
    }
    var usable = life.model.with(m -> changes.forEach((p, v) -> Setting.apply(m, p, Json.of(v))));
    if (!changes.isEmpty() && Setting.areUsable(usable)) {
      life.shards.whileChanging(() -> patch(life, dice, changes));
    }
  }

  static void patch(Life life, Dice dice, Map<String, Object> changes) {
    var sorted = new TreeMap<>(changes);
    var body = Json.object();
    sorted.forEach((path, value) -> Json.put(body, path, Json.of(value)));
    life.define(
        dice,
        Route.PATCH_COLLECTION.at(life.collection).patient().body(body),
        model -> sorted.forEach((path, value) -> Setting.apply(model, path, Json.of(value))));
  }

  /**
   * Reshards or moves a tenant while no optimizer runs. The copied points then stay without an
   * index, and must be visible all the same. Otherwise they are indexed too soon to notice.
   */
  static void copyUnindexed(Life life, Dice dice) {
    life.shards.settle();
    life.overlaps = false; // a write would wait for its index
    patch(life, dice, Map.of(Setting.OPTIMIZERS, 0));
    if (life.traits.keyed()) {
      life.shards.move(dice);
    } else {
      life.shards.reshard(dice);
    }
    life.shards.awaitQuiet();
    life.checkPoints();
    patch(life, dice, Map.of(Setting.OPTIMIZERS, 1));
  }

  /** Adds a vector under a free name, which an earlier one of another shape may have had. */
  static void addVector(Life life, Dice dice) {
    var free = VECTOR_NAMES.stream().filter(name -> !life.model.vectors.containsKey(name)).toList();
    var dense = life.traits.drawDense(dice);
    var shape = dice.oneIn(3) ? Shape.SPARSE : dense;
    for (var name : dice.some(free, 1)) {
      life.define(dice, creation(life, name, shape), model -> model.vectors.put(name, shape));
    }
  }

  static void dropVector(Life life, Dice dice) {
    dice.some(droppable(life), 1).forEach(name -> drop(life, dice, name));
  }

  /** Deletes a vector and creates the same one, which must have no values. */
  static void replaceVector(Life life, Dice dice) {
    for (var name : dice.some(droppable(life), 1)) {
      var shape = Objects.requireNonNull(life.model.vectors.get(name));
      drop(life, dice, name);
      life.define(dice, creation(life, name, shape), model -> model.vectors.put(name, shape));
    }
  }

  /** Creates the vectors that exist, as an application does at each start. Nothing may change. */
  static void repeatVectors(Life life, Dice dice) {
    life.model.vectors.forEach((name, shape) -> {
      if (!name.isEmpty()) {
        life.define(dice, creation(life, name, shape), _ -> {});
      }
    });
  }

  private static List<String> droppable(Life life) {
    var names = life.model.vectors.keySet();
    return names.stream().filter(name -> !name.isEmpty() && names.size() > 1).toList();
  }

  private static void drop(Life life, Dice dice, String name) {
    var request = Route.DELETE_VECTOR.at(life.collection, name).waiting();
    life.define(dice, request, model -> model.dropVector(name));
  }

  private static Request creation(Life life, String name, Shape shape) {
    var sparse = Json.object();
    life.model
        .scoring(name)
        .forEach((path, value) -> sparse.set(path.replaceAll(".*/", ""), value));
    return Route.CREATE_VECTOR
        .at(life.collection, name)
        .waiting()
        .body(
            shape.isSparse() ? Json.object("sparse", sparse) : Json.object("dense", shape.json()));
  }

  /** Creates a payload index, or replaces it by one with other parameters. */
  static void createIndex(Life life, Dice dice) {
    var common = dice.pick(List.of(Payloads.TAG, Payloads.NUMBER));
    var any = dice.pick(Payloads.INDEXES.keySet());
    var field = dice.oneIn(2) ? common : any;
    var schema = Json.quoted(dice.pick(Objects.requireNonNull(Payloads.INDEXES.get(field))));
    var request = Route.CREATE_INDEX.at(life.collection).waiting();
    life.define(
        dice,
        request.members("field_name", field, "field_schema", schema),
        model -> model.indexes.put(field, schema));
  }

  static void dropIndex(Life life, Dice dice) {
    for (var field : dice.some(life.model.indexes.keySet(), 1)) {
      var request = Route.DELETE_INDEX.at(life.collection, field).waiting();
      life.define(dice, request, model -> model.indexes.remove(field));
    }
  }
}
