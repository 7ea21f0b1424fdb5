package io.sampo.node.cli.embed;

import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.collection.StoredPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The text to embed for one point.
 *
 * @param conditions the update's filter conditions, which hold only while the point's text is as it
 *     was read
 */
record VectorUpdate(Object id, String text, TextHash hash, List<Map<String, ?>> conditions) {
  /** Returns an update that applies only if each payload key of the source still has its value. */
  static VectorUpdate of(StoredPoint point, String text, TextSource source) {
    var conditions = new ArrayList<Map<String, ?>>();
    for (var key : source.keys()) {
      var value = key.find(point.payload());
      conditions.add(equal(key.path(), value));
      if (value instanceof List<?> list) {
        for (int i = 0; i < list.size(); i++) {
          conditions.add(equal(key.path() + "[" + i + "]", list.get(i)));
        }
      } else if (value != null) {
        // Also require a single value, because a match holds for any list that contains the value.
        conditions.add(count(key.path(), 1));
      }
    }
    return new VectorUpdate(point.id(), text, TextHash.of(text), conditions);
  }

  /**
   * Returns a condition that a key has this value; for a list, only its length. A match by value
   * compares whole strings, even in a field with a text index.
   */
  private static Map<String, ?> equal(String path, @Nullable Object value) {
    return switch (value) {
      case null -> Map.of("is_empty", Map.of("key", path));
      case List<?> list -> count(path, list.size());
      case String _, Long _, Boolean _ -> Map.of("key", path, "match", Map.of("value", value));
      default -> Map.of("key", path, "range", Map.of("gte", value, "lte", value));
    };
  }

  private static Map<String, ?> count(String path, int values) {
    return Map.of("key", path, "values_count", Map.of("gte", values, "lte", values));
  }

  /**
   * Returns an update that also requires the point to lack the vector, so that it does not
   * overwrite one that a client has written meanwhile.
   */
  VectorUpdate unlessPresent(String vector) {
    var all = new ArrayList<>(conditions);
    all.add(Map.of("must_not", Map.of("has_vector", vector)));
    return new VectorUpdate(id, text, hash, all);
  }

  /** Returns the {@code update_filter} of a request with these updates. */
  static Map<String, ?> filter(List<VectorUpdate> updates) {
    if (updates.size() == 1) {
      return Map.of("must", updates.getFirst().conditions());
    }
    return Map.of("should", updates.stream().map(VectorUpdate::clause).toList());
  }

  private Map<String, ?> clause() {
    var all = new ArrayList<Map<String, ?>>(List.of(Map.of("has_id", List.of(id))));
    all.addAll(conditions);
    return Map.of("must", all);
  }
}
