package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.Input;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.PandasIndex;
import io.sampo.node.cli.rows.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@link Survey}, in a first pass over the input. It reads all rows of a text file,
 * because the last row may decide a column's type. Of a file with a schema, such as Parquet, it
 * reads the first rows, and after those only the columns whose plan is still undecided.
 */
final class Surveyor {
  private static final int SAMPLE_ROWS = 1000;

  /**
   * The most columns that get a profile. Further keys of JSON rows are loaded without conversion.
   */
  private static final int MAX_COLUMNS = 10_000;

  /** The levels of objects in which vectors are looked for. */
  private static final int MAX_DEPTH = 3;

  /** A top-level column, and the keys inside it that have profiles of their own. */
  private record Column(ColumnProfile profile, List<Survey.Nested> inside) {}

  private final Input input;
  private final SurveyFocus focus;
  private final long strictRows;
  private final Poller poller;
  private final Map<String, Column> columns = new LinkedHashMap<>();
  private final Map<String, Survey.Nested> nested = new LinkedHashMap<>();
  private final Set<Map<String, String>> sampledSchemas = new HashSet<>();
  private final Set<String> resultKeys = new TreeSet<>();
  private final List<Long> sizes = new ArrayList<>();
  private long rows;
  private boolean points;
  private boolean onlyExports = true;

  /**
   * The first row that has a payload, but also columns that a point lacks. If there is one, all
   * rows are treated as those of a table.
   */
  private @Nullable Row tableRow;

  private @Nullable Row firstFault;
  private @Nullable String exportHeader;
  private @Nullable PandasIndex index;
  private @Nullable Row firstRow;

  /**
   * Creates a surveyor.
   *
   * @param strictRows the number of leading rows among which a malformed one fails the survey
   */
  Surveyor(Input input, SurveyFocus focus, long strictRows, Poller poller) {
    this.input = input;
    this.focus = focus;
    this.strictRows = strictRows;
    this.poller = poller;
  }

  Survey run(Consumer<String> warnings) {
    for (var table : input.tables()) {
      var schema = table.schema();
      long size = schema.isPresent() ? sample(table, schema.get()) : read(table, Long.MAX_VALUE);
      sizes.add(size);
      rows += size;
      if (points && tableRow != null) {
        var again = new Surveyor(input, focus, strictRows, poller);
        again.tableRow = tableRow;
        return again.run(warnings);
      }
    }
    requireRows();
    input.requireVectors(sizes);
    for (var array : input.arrays()) {
      read(array, 1);
    }
    input.warnOfUnusedOptions();
    warnOfShape(warnings);
    addEmptiedTexts();
    var profiles = new LinkedHashMap<String, ColumnProfile>();
    columns.forEach((name, column) -> profiles.put(name, column.profile()));
    if (points) {
      profiles.keySet().removeAll(List.of(PointRows.PAYLOAD, "order_value"));
    }
    nested
        .entrySet()
        .removeIf(
            key -> key.getValue().profile().values() == 0 || profiles.containsKey(key.getKey()));
    return new Survey(
        input.firstName(),
        rows,
        profiles,
        nested,
        Map.of(),
        points,
        Optional.ofNullable(index),
        exportHeader == null
            ? Optional.empty()
            : Optional.of(ExportHeader.parse(exportHeader, input.firstName())),
        onlyExports);
  }

  /**
   * Adds profiles for the searched text columns whose cells are all empty. They would otherwise be
   * unknown to the plan, although their rows remove stored texts.
   */
  private void addEmptiedTexts() {
    if (firstRow != null && !focus.choosesTokenizer() && !points) {
      firstRow.origin().header().stream()
          .filter(name -> focus.newProfile(name, name).isText())
          .forEach(name -> columns.computeIfAbsent(name, this::newColumn));
    }
  }

  private void requireRows() {
    if (columns.isEmpty() && firstFault != null) {
      throw CommandFailure.usage(
          firstFault.error().getMessage(), "No row of the input can be read.");
    } else if (rows == 0 && exportHeader == null) {
      throw CommandFailure.usage(
          input.firstName() + " has no rows",
          "Check the file. A table needs a row below its header.");
    }
  }

  /**
   * Adds up to {@code maxRows} rows of a file to the profiles, and returns how many it has read.
   */
  private long read(Input.Part file, long maxRows) {
    long count = 0;
    try (var cursor = file.read(Set.of())) {
      for (var row = cursor.next(); row != null; row = count < maxRows ? cursor.next() : null) {
        exportHeader = exportHeader == null ? cursor.exportHeader().orElse(null) : exportHeader;
        if (row.fault() == null) {
          firstRow = firstRow == null ? row : firstRow;
          classify(row);
          add(row);
        } else if (rows + count < strictRows) {
          throw row.error();
        } else if (firstFault == null) {
          firstFault = row;
        }
        if (++count % SAMPLE_ROWS == 0) {
          poller.checkTimeout();
        }
      }
      exportHeader = exportHeader == null ? cursor.exportHeader().orElse(null) : exportHeader;
      onlyExports &= cursor.exportHeader().isPresent();
    }
    return count;
  }

  /** Surveys a file with a schema, and returns the number of its rows. */
  private long sample(Input.Part file, Input.Schema schema) {
    index = index == null ? schema.index() : index;
    long sampled = 0;
    if (!sampledSchemas.contains(schema.types())) {
      sampled = read(file, SAMPLE_ROWS);
      if (rows + sampled >= SAMPLE_ROWS) {
        sampledSchemas.add(schema.types());
      }
    }
    var wanted = findUndecided(schema);
    if (sampled == schema.rows() || wanted.isEmpty() || exportHeader != null) {
      return schema.rows();
    }
    try (var cursor = file.read(wanted)) {
      long count = 0;
      for (var row = cursor.next(); row != null; row = cursor.next()) {
        if (count++ >= sampled && row.fault() == null) {
          row.values().keySet().retainAll(wanted);
          add(row);
        }
        if (count % SAMPLE_ROWS == 0) {
          poller.checkTimeout();
          if (findUndecided(schema).isEmpty()) {
            break;
          }
        }
      }
    }
    return schema.rows();
  }

  /** Returns the columns of a file whose further values may change the plan. */
  private Set<String> findUndecided(Input.Schema schema) {
    var undecided = new HashSet<>(schema.types().keySet());
    columns.keySet().forEach(name -> undecided.remove(fieldOf(name)));
    columns.forEach((name, column) -> {
      if (isUndecided(name, column.profile())
          || column.inside().stream()
              .anyMatch(key -> isUndecided(String.join(".", key.key().parts()), key.profile()))) {
        undecided.add(fieldOf(name));
      }
    });
    if (points && !focus.keys().stream().allMatch(this::hasPayloadKey)) {
      undecided.add(PointRows.PAYLOAD);
    }
    undecided.retainAll(schema.types().keySet());
    return undecided;
  }

  private boolean hasPayloadKey(PayloadKey key) {
    return columns.containsKey(key.root())
        || columns.containsKey(PointRows.PAYLOAD_PREFIX + key.root());
  }

  private boolean isUndecided(String name, ColumnProfile column) {
    return !column.vectors().isFilled()
        || focus.isIndexed(name, key(name))
        || (column.isText() && focus.choosesTokenizer())
        || (focus.exists() && column.count(ValueKind.FLOAT) > 0 && column.isWhole());
  }

  /**
   * Returns the file's own column for a column of a flattened point, such as {@code payload} for
   * {@code payload.title}.
   */
  private String fieldOf(String column) {
    return points
            && (column.startsWith(PointRows.PAYLOAD_PREFIX)
                || column.startsWith(PointRows.VECTOR_PREFIX))
        ? column.substring(0, column.indexOf('.'))
        : column;
  }

  private void classify(Row row) {
    if (PointRows.isChange(row, focus.skipped())) {
      throw CommandFailure.usage(
          row.location() + ": this is a change, as 'sampo changes' prints it, and not a point",
          "Keep only the lines whose op is 'upsert', and load them with --skip op.");
    }
    if (exportHeader != null) {
      points = tableRow == null;
    } else if (tableRow == null && PointRows.fits(row, focus.skipped())) {
      points = points || PointRows.isPoint(row);
    } else if (tableRow == null && row.values().get(PointRows.PAYLOAD) != null) {
      tableRow = row;
    }
  }

  private void add(Row original) {
    if (points && original.values().containsKey(PointRows.PAYLOAD)) {
      for (var key : PointRows.RESULT_KEYS) {
        if (original.values().get(key) != null) {
          resultKeys.add(key);
        }
      }
    }
    var row = points ? PointRows.flatten(original) : original;
    row.values()
        .forEach((name, value) -> {
          var column =
              columns.size() < MAX_COLUMNS
                  ? columns.computeIfAbsent(name, this::newColumn)
                  : columns.get(name);
          if (column != null && value != null) {
            add(name, column, value, row);
          }
        });
  }

  private void add(String name, Column column, Object value, Row row) {
    boolean isUntyped = row.origin().isUntyped();
    var object = JsonValues.asObject(column.profile().add(value, row, isUntyped));
    if (object == null) {
      return;
    }
    if ((isUntyped || value instanceof Map) && key(name).equals(name)) {
      findVectors(PayloadKey.of(name), object, column);
    }
    for (var key : column.inside()) {
      var member = key.key().find(Map.of(name, object));
      if (member != null) {
        key.profile().add(member, row, false);
      }
    }
  }

  /** Adds profiles for the keys inside a column whose name and value suggest a vector. */
  private void findVectors(PayloadKey parent, Map<String, @Nullable Object> object, Column column) {
    if (object.containsKey("indices")) {
      return;
    }
    object.forEach((name, value) -> {
      var inner = JsonValues.asObject(value);
      if (inner != null && !inner.containsKey("indices")) {
        if (parent.parts().size() < MAX_DEPTH) {
          findVectors(parent.child(name), inner, column);
        }
      } else if ((inner != null || isNumberList(value))
          && (ColumnNames.mentionsVector(name)
              || ColumnNames.endsWithVector(parent.parts().getLast()))) {
        track(parent.child(name), column);
      }
    });
  }

  private static boolean isNumberList(@Nullable Object value) {
    return value instanceof float[]
        || (value instanceof List<?> list
            && !list.isEmpty()
            && (list.getFirst() instanceof Number || isNumberList(list.getFirst())));
  }

  private Column newColumn(String name) {
    var column = new Column(focus.newProfile(name, key(name)), new ArrayList<>());
    focus.inside(name, key(name)).forEach(key -> track(key, column));
    return column;
  }

  private void track(PayloadKey key, Column column) {
    var name = String.join(".", key.parts());
    if (nested.size() < MAX_COLUMNS && !nested.containsKey(name)) {
      var tracked = new Survey.Nested(key, focus.newProfile(name, key(name)));
      nested.put(name, tracked);
      column.inside().add(tracked);
    }
  }

  private String key(String column) {
    return points && column.startsWith(PointRows.PAYLOAD_PREFIX)
        ? column.substring(PointRows.PAYLOAD_PREFIX.length())
        : column;
  }

  private void warnOfShape(Consumer<String> warnings) {
    if (!resultKeys.isEmpty()) {
      warnings.accept(
          "the rows are results of a search, and their %s is not stored"
              .formatted(String.join(" and ", resultKeys)));
    }
    if (tableRow != null && tableRow.values().get(PointRows.PAYLOAD) instanceof Map) {
      warnings.accept(
          "the keys of 'payload' stay nested, because %s has columns that a point lacks; --skip those to load points"
              .formatted(tableRow.location()));
    }
    if (rows == 1 && firstRow != null && !points) {
      var values = firstRow.values();
      var list = findRows(values, "");
      if (list.isPresent()) {
        warnings.accept(
            "the input is a single row; if the rows are the list under '%s', pass --rows '%s'"
                .formatted(list.get(), list.get()));
      } else if (values.size() > 1
          && values.values().stream()
              .allMatch(value -> value instanceof List || value instanceof Map)) {
        warnings.accept(
            "the input is a single row; if it is a table, save it with one object for each row, as with orient='records'");
      }
    }
  }

  /** Returns the path of a list of objects. */
  private static Optional<String> findRows(Map<String, @Nullable Object> object, String prefix) {
    for (var member : object.entrySet()) {
      if (member.getValue() instanceof List<?> list
          && !list.isEmpty()
          && list.getFirst() instanceof Map) {
        return Optional.of(prefix + member.getKey());
      }
      var inner = JsonValues.asObject(member.getValue());
      var found =
          inner == null
              ? Optional.<String>empty()
              : findRows(inner, prefix + member.getKey() + ".");
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }
}
