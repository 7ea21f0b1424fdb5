package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.PandasIndex;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a {@link Surveyor} has found. Its methods accept as a column both a top-level one and a
 * nested key inside one.
 *
 * @param nested the nested keys that have profiles, because an option names them or they may hold
 *     vectors
 * @param renamed the payload key of each column that the collection spells or nests differently
 * @param points true if the rows have the form of {@link PointRows}
 * @param onlyExports true if every file is an export
 */
record Survey(
    String file,
    long rows,
    Map<String, ColumnProfile> columns,
    Map<String, Nested> nested,
    Map<String, PayloadKey> renamed,
    boolean points,
    Optional<PandasIndex> index,
    Optional<ExportHeader> export,
    boolean onlyExports) {
  private static final int MAX_LISTED_COLUMNS = 30;

  /** A nested key, whose root is a top-level column, with its profile. */
  record Nested(PayloadKey key, ColumnProfile profile) {}

  Survey withKeys(Map<String, PayloadKey> keys) {
    return new Survey(file, rows, columns, nested, keys, points, index, export, onlyExports);
  }

  /** Returns the top-level columns, and then the nested ones. */
  List<String> names() {
    return Stream.concat(columns.keySet().stream(), nested.keySet().stream()).toList();
  }

  /**
   * Returns the column that an option names. Case, spaces and underscores matter only where they
   * tell columns apart.
   */
  String require(String name, String option) {
    return find(name)
        .orElseThrow(() ->
            CommandFailure.usage(
                "%s has no values in a column '%s'".formatted(file, name),
                "%s takes one of: %s."
                    .formatted(
                        option,
                        names().stream()
                            .limit(MAX_LISTED_COLUMNS)
                            .collect(Collectors.joining(", ")))));
  }

  Optional<String> find(String name) {
    var names = names();
    var plain = String.join(".", PayloadKey.parse(name).parts());
    var simple = ColumnNames.simplify(name);
    var similar =
        names.stream().filter(column -> ColumnNames.simplify(key(column)).equals(simple)).toList();
    return Stream.of(name, PointRows.PAYLOAD_PREFIX + name, plain, PointRows.PAYLOAD_PREFIX + plain)
        .filter(names::contains)
        .findFirst()
        .or(() -> similar.size() == 1 ? Optional.of(similar.getFirst()) : Optional.empty());
  }

  /** Returns the column that is stored under a key. */
  Optional<String> find(PayloadKey key) {
    return names().stream()
        .filter(column -> payloadKey(column).equals(key))
        .min(Comparator.comparing(column -> !isInPayload(column)));
  }

  ColumnProfile profile(String column) {
    var inner = nested.get(column);
    return inner != null
        ? inner.profile()
        : Objects.requireNonNullElseGet(columns.get(column), () -> new ColumnProfile(false, false));
  }

  /**
   * Returns the top-level column that contains a nested key, or the column itself if it is
   * top-level.
   */
  String root(String column) {
    var inner = nested.get(column);
    return inner == null ? column : inner.key().root();
  }

  /**
   * Returns true if the rows have the form of points, and this column is a key of their payload.
   * Such a column is never inferred to be an id or a vector.
   */
  boolean isInPayload(String column) {
    return points && column.startsWith(PointRows.PAYLOAD_PREFIX);
  }

  /** Returns the name of a column in the payload. */
  String key(String column) {
    var key = renamed.get(column);
    return key != null
        ? String.join(".", key.parts())
        : isInPayload(column) ? column.substring(PointRows.PAYLOAD_PREFIX.length()) : column;
  }

  PayloadKey payloadKey(String column) {
    var inner = nested.get(column);
    if (inner == null) {
      return renamed.getOrDefault(column, PayloadKey.of(key(column)));
    }
    var outer = renamed.getOrDefault(inner.key().root(), PayloadKey.of(key(inner.key().root())));
    return new PayloadKey(
        Stream.concat(outer.parts().stream(), inner.key().parts().stream().skip(1)).toList());
  }
}
