package io.sampo.node.cli.load;

import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.Row;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rows that have the form of points in the REST API. Each of their vectors and payload keys becomes
 * a column of its own, such as {@code vector.image} and {@code payload.title}.
 */
final class PointRows {
  static final String PAYLOAD = "payload";
  static final String SHARD_KEY = "shard_key";
  static final String VECTOR_PREFIX = "vector.";
  static final String PAYLOAD_PREFIX = "payload.";

  /** The keys that a search or a scroll adds to a point, and that are not stored. */
  static final List<String> RESULT_KEYS = List.of("score", "version", "order_value");

  private static final Set<String> KEYS =
      Set.of("id", "vector", "vectors", PAYLOAD, SHARD_KEY, "order_value");

  private static final String OP = "op";
  private static final Set<String> DELETIONS = Set.of("delete", "delete_shard_key");

  private PointRows() {}

  /**
   * Returns true if a row could be a point: apart from the skipped columns, it has only keys that a
   * point or a search result has.
   */
  static boolean fits(Row row, Collection<String> skipped) {
    var values = row.values();
    boolean isHit = values.containsKey("score") && values.containsKey("version");
    for (var column : values.keySet()) {
      if (!KEYS.contains(column)
          && !(isHit && RESULT_KEYS.contains(column))
          && !skipped.contains(column)) {
        return false;
      }
    }
    return !(values.containsKey("vector") && values.containsKey("vectors"))
        && (values.get(PAYLOAD) == null || asObject(values.get(PAYLOAD)) != null);
  }

  /**
   * Returns true if a row that {@link #fits} is probably a point, because it has a payload, named
   * vectors or a shard key. An id and a vector alone could be a table's.
   */
  static boolean isPoint(Row row) {
    var values = row.values();
    return row.origin().isUntyped()
        ? values.containsKey(PAYLOAD) && values.containsKey("vector")
        : values.get(PAYLOAD) != null
            || isNamedVectors(values.get("vector"))
            || values.containsKey(SHARD_KEY);
  }

  /**
   * Returns true for a line of {@code sampo changes} that would be loaded wrongly: any deletion,
   * and an upsert unless its {@code op} is skipped.
   */
  static boolean isChange(Row row, Collection<String> skipped) {
    return row.values().get(OP) instanceof String op
        && !row.origin().isUntyped()
        && fits(row, List.of(OP))
        && (op.equals("upsert") ? !skipped.contains(OP) : DELETIONS.contains(op));
  }

  static Row flatten(Row row) {
    var columns = new LinkedHashMap<String, @Nullable Object>();
    boolean hasPayload = row.values().containsKey(PAYLOAD);
    row.values()
        .forEach((name, value) -> {
          var column = hasPayload && name.equals("vectors") ? "vector" : name;
          var members =
              column.equals(PAYLOAD) || (column.equals("vector") && isNamedVectors(value))
                  ? asObject(value)
                  : null;
          if (members != null) {
            members.forEach((key, member) ->
                columns.put(
                    column.equals("vector") ? vectorColumn(key) : PAYLOAD_PREFIX + key, member));
          } else if (!(value == null && KEYS.contains(column))
              && !(hasPayload && RESULT_KEYS.contains(column))) {
            columns.put(column, value);
          }
        });
    // A payload in a cell is JSON, so its values are typed even in a CSV file.
    var origin =
        hasPayload && row.origin().isUntyped()
            ? Row.Origin.typed(row.origin().file(), row.origin().unit())
            : row.origin();
    return new Row(origin, row.number(), columns, row.fault());
  }

  static String vectorColumn(String name) {
    return name.isEmpty() ? "vector" : VECTOR_PREFIX + name;
  }

  private static boolean isNamedVectors(@Nullable Object value) {
    var map = asObject(value);
    return map != null
        && !(map.containsKey("indices") && map.containsKey("values"))
        && map.values().stream().noneMatch(Number.class::isInstance);
  }

  private static @Nullable Map<String, @Nullable Object> asObject(@Nullable Object value) {
    try {
      return JsonValues.asObject(
          value instanceof String text && text.startsWith("{")
              ? JsonValues.parseCell(text)
              : value);
    } catch (BadValueException _) {
      return null;
    }
  }
}
