package io.sampo.node.load;

import io.sampo.node.rows.BadValueException;
import io.sampo.node.rows.JsonValues;
import io.sampo.node.rows.Row;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rows that have the form of points in the REST API. Each of their vectors and payload keys becomes
 * a column of its own, such as {@code vector.image} and {@code payload.title}.
 */
final class PointRows {
  static final String SHARD_KEY = "shard_key";
  static final String VECTOR_PREFIX = "vector.";
  static final String PAYLOAD_PREFIX = "payload.";

  private static final Set<String> KEYS = Set.of("id", "vector", "payload", SHARD_KEY);

  private PointRows() {}

  static boolean matches(Row row) {
    var values = row.values();
    return KEYS.containsAll(values.keySet())
        && !row.origin().isUntyped()
        && (asObject(values.get("payload")) != null
            || isNamedVectors(values.get("vector"))
            || values.containsKey(SHARD_KEY));
  }

  static Row flatten(Row row) {
    var columns = new LinkedHashMap<String, @Nullable Object>();
    row.values()
        .forEach(
            (column, value) -> {
              var members =
                  column.equals("payload") || (column.equals("vector") && isNamedVectors(value))
                      ? asObject(value)
                      : null;
              if (members != null) {
                members.forEach(
                    (key, member) ->
                        columns.put(
                            column.equals("vector") ? vectorColumn(key) : PAYLOAD_PREFIX + key,
                            member));
              } else if (value != null) {
                columns.put(column, value);
              }
            });
    return row.withValues(columns);
  }

  static String vectorColumn(String name) {
    return name.isEmpty() ? "vector" : VECTOR_PREFIX + name;
  }

  private static boolean isNamedVectors(@Nullable Object value) {
    return value instanceof Map<?, ?> map && !map.keySet().equals(Set.of("indices", "values"));
  }

  private static @Nullable Map<String, @Nullable Object> asObject(@Nullable Object value) {
    try {
      return JsonValues.asObject(
          value instanceof String text && text.startsWith("{") ? JsonValues.parse(text) : value);
    } catch (BadValueException _) {
      return null;
    }
  }
}
