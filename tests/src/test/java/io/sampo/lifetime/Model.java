package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** What a collection should hold. A model that others can see is changed only by {@link #with}. */
final class Model {
  static final String EXPIRY = "metadata/sampo_expiry";

  /** An {@code after_sec} with which nothing expires: 68 years. */
  static final long NEVER_SECONDS = Integer.MAX_VALUE;

  final Traits traits;
  final NavigableMap<String, Shape> vectors = new TreeMap<>();
  final NavigableMap<String, JsonNode> indexes = new TreeMap<>();

  /** The settings that were given, by their paths in a PATCH. */
  final NavigableMap<String, JsonNode> settings = new TreeMap<>();

  /** The shard keys that serve requests. */
  final NavigableSet<String> keys = new TreeSet<>();

  /** Those of them that were created with a replica on each peer, whatever the factor is. */
  final NavigableSet<String> replicatedKeys = new TreeSet<>();

  final NavigableMap<Place, Point> points = new TreeMap<>();

  /** The points that have expired, and that the server may or may not have deleted. */
  final NavigableMap<Place, Point> expired = new TreeMap<>();

  Model(Traits traits) {
    this.traits = traits;
  }

  /** Returns a changed copy. */
  Model with(Consumer<Model> change) {
    var copy = new Model(traits);
    copy.vectors.putAll(vectors);
    copy.indexes.putAll(indexes);
    copy.settings.putAll(settings);
    copy.keys.addAll(keys);
    copy.replicatedKeys.addAll(replicatedKeys);
    copy.points.putAll(points);
    copy.expired.putAll(expired);
    change.accept(copy);
    copy.expire();
    return copy;
  }

  private void expire() {
    if (expires()) {
      for (var point : List.copyOf(points.keySet())) {
        var time = point(point).payload().path(Payloads.TIME).asText();
        if (time.equals(Payloads.LONG_AGO)) {
          expired.put(point, points.remove(point));
        }
      }
    }
  }

  boolean expires() {
    return setting(EXPIRY).path("after_sec").asLong(NEVER_SECONDS) < NEVER_SECONDS;
  }

  /** Returns whether points that had expired may be back, because the limit is longer now. */
  boolean mayShowExpired() {
    return !expires() && !expired.isEmpty();
  }

  JsonNode setting(String path) {
    return settings.getOrDefault(path, MissingNode.getInstance());
  }

  Point point(Place place) {
    return Objects.requireNonNull(points.get(place));
  }

  /** Returns the keys that requests can name. */
  List<String> writableKeys() {
    return traits.keyed()
        ? Stream.concat(Keys.PLAIN.stream().filter(keys::contains), Keys.TENANTS.stream()).toList()
        : List.of(Keys.NONE);
  }

  List<Place> matching(String key, Condition condition) {
    return points.keySet().stream()
        .filter(place -> place.key().equals(key) && condition.holds().test(place, point(place)))
        .toList();
  }

  void put(Place place, Point point) {
    expired.remove(place);
    points.put(place, point);
  }

  /** Removes points, also expired ones. */
  void removeIf(BiPredicate<Place, Point> removed) {
    points.entrySet().removeIf(entry -> removed.test(entry.getKey(), entry.getValue()));
    expired.entrySet().removeIf(entry -> removed.test(entry.getKey(), entry.getValue()));
  }

  /** Deletes parts of expired points, which keep their time. */
  void editExpired(BiPredicate<Place, Point> selected, UnaryOperator<Point> edit) {
    expired.replaceAll((place, point) ->
        selected.test(place, point)
            ? edit.apply(point).editPayload(all -> all.put(Payloads.TIME, Payloads.LONG_AGO))
            : point);
  }

  void dropVector(String name) {
    vectors.remove(name);
    settings.keySet().removeIf(path -> path.matches("(sparse_)?vectors/" + name + "/.*"));
    points.replaceAll((_, point) -> point.editVectors(all -> all.remove(name)));
    expired.replaceAll((_, point) -> point.editVectors(all -> all.remove(name)));
  }

  /** Takes the points of a saved state, as a restore into an existing collection does. */
  void restore(Model saved) {
    var restored = saved.writableKeys();
    removeIf((place, _) -> restored.contains(place.key()));
    points.putAll(saved.points);
    expired.putAll(saved.expired);
    keys.addAll(saved.keys);
    indexes.putAll(saved.indexes);
    saved.vectors.forEach((name, shape) -> {
      if (vectors.putIfAbsent(name, shape) == null) {
        settings.putAll(saved.scoring(name));
      }
    });
  }

  /** Returns the settings of a sparse vector that a request to create it can have. */
  Map<String, JsonNode> scoring(String vector) {
    var own = new TreeMap<>(settings);
    own.keySet()
        .removeIf(path -> !path.matches("sparse_vectors/" + vector + "/(modifier|index/datatype)"));
    return own;
  }
}
