package io.sampo.node.load;

import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.Poller;
import io.sampo.node.rows.DataException;
import io.sampo.node.rows.Input;
import io.sampo.node.rows.Row;
import java.text.Normalizer;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a first pass over the input has found. It reads all rows of text files, since the last row
 * may decide a column's type, and only the first rows of files with a schema.
 *
 * @param points true if the rows have the form of {@link PointRows}
 */
record Survey(
    String file,
    long rows,
    Map<String, ColumnProfile> columns,
    boolean points,
    Optional<ExportHeader> export) {
  private static final int SAMPLE_ROWS = 1000;

  /** Further keys of JSON rows are loaded as they are. */
  private static final int MAX_COLUMNS = 10_000;

  /** Reads the input. Unless {@code skipsFaults} is set, the first malformed row is an error. */
  static Survey of(Input input, boolean skipsFaults, Poller poller)
      throws DataException, AdminException {
    var schema = input.schema();
    var size = schema.stream().mapToLong(Input.Schema::rows).findAny();
    var filled = schema.map(Input.Schema::columns).orElse(Set.of());
    var columns = new LinkedHashMap<String, ColumnProfile>();
    long rows = 0;
    boolean points = false;
    Row firstFault = null;
    try (var cursor = input.read()) {
      for (var row = cursor.next(); row != null; row = cursor.next()) {
        rows++;
        if (row.fault() == null) {
          points |=
              columns.isEmpty() && (cursor.exportHeader().isPresent() || PointRows.matches(row));
          add(points ? PointRows.flatten(row) : row, columns);
        } else if (!skipsFaults) {
          throw row.error();
        } else if (firstFault == null) {
          firstFault = row;
        }
        if (rows % SAMPLE_ROWS == 0) {
          poller.checkTimeout();
          if (size.isPresent()
              && (cursor.exportHeader().isPresent() || columns.keySet().containsAll(filled))) {
            break;
          }
        }
      }
      if (columns.isEmpty() && firstFault != null) {
        throw new DataException(
            firstFault.error().getMessage(), "No row of the input can be read.");
      }
      var header = cursor.exportHeader();
      if (rows == 0 && header.isEmpty()) {
        throw new DataException(
            input.firstName() + " has no rows",
            "Check the file. A table needs a row below its header.");
      }
      var export =
          header.isPresent()
              ? Optional.of(ExportHeader.parse(header.get(), input.firstName()))
              : Optional.<ExportHeader>empty();
      return new Survey(input.firstName(), size.orElse(rows), columns, points, export);
    }
  }

  private static void add(Row row, Map<String, ColumnProfile> columns) {
    row.values()
        .forEach(
            (name, value) -> {
              var column =
                  columns.size() < MAX_COLUMNS
                      ? columns.computeIfAbsent(name, _ -> new ColumnProfile())
                      : columns.get(name);
              if (column != null && value != null) {
                column.add(value, row);
              }
            });
  }

  /**
   * Returns the column that an option names. Case, spaces and underscores matter only where they
   * tell columns apart.
   */
  String require(String name, String option) throws DataException {
    return find(name)
        .orElseThrow(
            () ->
                new DataException(
                    "%s has no values in a column '%s'".formatted(file, name),
                    "%s takes one of: %s."
                        .formatted(
                            option,
                            columns.keySet().stream()
                                .limit(30)
                                .collect(Collectors.joining(", ")))));
  }

  Optional<String> find(String name) {
    var similar =
        columns.keySet().stream()
            .filter(column -> simplify(key(column)).equals(simplify(name)))
            .toList();
    return Stream.of(name, PointRows.PAYLOAD_PREFIX + name)
        .filter(columns::containsKey)
        .findFirst()
        .or(() -> similar.size() == 1 ? Optional.of(similar.getFirst()) : Optional.empty());
  }

  private static String simplify(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFKC)
        .toLowerCase(Locale.ROOT)
        .replaceAll("[\\s_-]", "");
  }

  ColumnProfile profile(String column) {
    return columns.getOrDefault(column, new ColumnProfile());
  }

  /**
   * Returns true for a key inside the payload of a point, which is never inferred to be anything
   * else.
   */
  boolean isInPayload(String column) {
    return points && column.startsWith(PointRows.PAYLOAD_PREFIX);
  }

  /** Returns the payload key of a column. */
  String key(String column) {
    return isInPayload(column) ? column.substring(PointRows.PAYLOAD_PREFIX.length()) : column;
  }
}
