package io.sampo.extreme;

import io.sampo.extreme.Endpoint.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The collections of one round, with odd names and settings. */
final class Fixtures {
  private static final int MAX_SETTINGS_ATTEMPTS = 100;
  private static final int UPSERT_COMPONENTS = 100_000;
  private static final Object TEXT_INDEX =
      Map.of("type", "text", "scoring", Map.of("type", "bm25"));

  /** Read and changed by most requests. */
  private final List<Target> small;

  /** Created, deleted and restored by generated requests. */
  private final List<Target> scratch;

  /** Takes the heavy writes. It has few points, because a write by filter multiplies its size. */
  private final Target largePoints;

  /** Read-only, so that the points that queries name are there. */
  private final Target stable;

  /** Read-only and large enough for a vector index. */
  private final Target indexed;

  /** Read-only, with vectors so long that a response can exceed the heap. */
  private final Target wide;

  private final RandomGenerator random;

  Fixtures(long seed) {
    random = new SplittableRandom(seed);
    var names = new ArrayList<>(Names.COLLECTIONS);
    Collections.shuffle(names, random);
    small = names.subList(0, 3).stream().map(name -> new Target(name, 4, 40)).toList();
    scratch = names.subList(3, 9).stream().map(name -> new Target(name, 4, 40)).toList();
    largePoints = new Target(names.get(9), 4, 2);
    indexed = new Target(names.get(10), 16, 1200);
    stable = new Target(names.get(12), 4, 40);
    wide = new Target(names.get(11), 16_384, 100);
  }

  /** Picks the collection for a request. */
  Target target(Effect effect, Draw draw) {
    return switch (effect) {
      case READ_POINTS, INSPECT -> readTarget(draw);
      case UPSERT_POINTS, CHANGE_POINTS -> draw.size().isHeavy() ? largePoints : writeTarget(draw);
      case CHANGE_SCHEMA, CHANGE_SNAPSHOTS -> draw.oneIn(30) ? largePoints : writeTarget(draw);
      case CREATE_OR_DELETE_COLLECTION -> scratch(draw);
    };
  }

  private Target readTarget(Draw draw) {
    if (draw.oneIn(draw.size().isHeavy() ? 4 : 2000)) {
      return draw.pick(List.of(wide, largePoints));
    }
    if (draw.oneIn(40)) {
      return indexed;
    }
    return draw.oneIn(3) ? writeTarget(draw) : stable;
  }

  private Target writeTarget(Draw draw) {
    return draw.oneIn(20) ? scratch(draw) : small(draw);
  }

  /** A collection that exists during the whole round. */
  Target small(Draw draw) {
    return draw.pick(small);
  }

  Target scratch(Draw draw) {
    return draw.pick(scratch);
  }

  Target wide() {
    return wide;
  }

  void create(Client client, ApiSchemas schemas) {
    var all = new ArrayList<>(small);
    all.addAll(List.of(largePoints, stable, indexed, wide));
    for (var target : all) {
      createWithOddSettings(client, schemas, target);
      Map.of("n", "integer", "word", "keyword", "text", TEXT_INDEX)
          .forEach((field, type) ->
              client.require(
                  "PUT",
                  target.path() + "/index",
                  Map.of("field_name", field, "field_schema", type)));
      fill(client, schemas, target);
    }
  }

  /** Draws settings until the server accepts them. */
  private void createWithOddSettings(Client client, ApiSchemas schemas, Target target) {
    for (int attempt = 1; ; attempt++) {
      var request =
          new Request.Rest("PUT", target.path(), settings(bodies(schemas, target), target));
      var outcome = client.send(request);
      if (outcome.succeeded()) {
        return;
      }
      if (outcome.kind() == Outcome.Kind.FAILED || attempt == MAX_SETTINGS_ATTEMPTS) {
        throw new IllegalStateException(outcome + " for " + request.describe());
      }
    }
  }

  private Map<String, @Nullable Object> settings(JsonBodies bodies, Target target) {
    var dense = bodies.object("VectorParams");
    dense.put("size", target.dimension());
    dense.remove("multivector_config");
    var multi = bodies.object("VectorParams");
    multi.put("size", Target.MULTI_DIMENSION);
    multi.put("multivector_config", Map.of("comparator", "max_sim"));
    var settings = bodies.object("NewCollection");
    settings.put("vectors", Map.of(Target.DENSE, dense, Target.MULTI, multi));
    settings.put("sparse_vectors", Map.of(Target.SPARSE, bodies.object("SparseVectorParams")));
    // These would keep the collection from being filled; generated requests set them later.
    List.of("strict_mode_config", "sharding_method", "write_consistency_factor")
        .forEach(settings::remove);
    if (target.equals(indexed) || target.equals(wide)) {
      settings.put("optimizers_config", Map.of("indexing_threshold", target.equals(wide) ? 0 : 1));
    }
    return settings;
  }

  private void fill(Client client, ApiSchemas schemas, Target target) {
    int batch = Math.max(1, UPSERT_COMPONENTS / target.dimension());
    for (int first = 0; first < target.points(); first += batch) {
      var points =
          IntStream.range(first, Math.min(first + batch, target.points()))
              .mapToObj(id -> point(id, bodies(schemas, target)))
              .toList();
      client.require("PUT", target.path() + "/points?wait=true", Map.of("points", points));
    }
  }

  private static Map<String, Object> point(int id, JsonBodies bodies) {
    var payload = bodies.payload();
    payload.put("word", id % 3 == 0 ? "red" : "w" + id);
    payload.put("n", id % 20);
    payload.put("x", id / 4.0);
    payload.put("place", bodies.object("GeoPoint"));
    payload.put("text", "the red blue " + id);
    payload.put("items", List.of(Map.of("n", id % 7), Map.of("word", "red")));
    var vectors = bodies.vectors(Target.VECTORS);
    return Map.of("id", id, "vector", vectors, "payload", payload);
  }

  private JsonBodies bodies(ApiSchemas schemas, Target target) {
    var draw = new Draw(random.nextLong(), Size.SMALL);
    return new JsonBodies(schemas, draw, new Values(draw, target, Effect.UPSERT_POINTS));
  }
}
