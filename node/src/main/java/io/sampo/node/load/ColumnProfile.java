package io.sampo.node.load;

import io.sampo.node.rows.BadValueException;
import io.sampo.node.rows.ColumnShape;
import io.sampo.node.rows.JsonValues;
import io.sampo.node.rows.Row;
import io.sampo.node.rows.RowVector;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Statistics of the values of one column. */
final class ColumnProfile {
  private static final int MAX_SHAPES = 16;

  private final Map<ValueKind, Long> counts = new EnumMap<>(ValueKind.class);

  /** The first value of each kind and its location, in the order of the rows. */
  private final Map<ValueKind, String> examples = new LinkedHashMap<>();

  private final Map<ColumnShape, Long> shapes = new LinkedHashMap<>();
  private long values;
  private long chars;
  private boolean hasPointFraction;
  private boolean hasVectorFraction;
  private boolean hasNumberList;
  private boolean hasObjectList;
  private char delimiter;

  void add(Object value, Row row) {
    values++;
    var structure = value;
    ValueKind kind;
    if (value instanceof String text) {
      chars += text.length();
      var cell = text.strip();
      structure = cell.startsWith("[") || cell.startsWith("{") ? parse(cell) : text;
      if (row.origin().isUntyped()) {
        delimiter = row.origin().delimiter();
        kind = structure instanceof String ? ValueKind.ofCell(cell, delimiter) : ValueKind.JSON;
        hasPointFraction |= kind == ValueKind.POINT && cell.indexOf('.') >= 0;
      } else {
        kind = ValueKind.ofString(text);
      }
    } else {
      kind = ValueKind.ofTyped(value);
    }
    if (counts.merge(kind, 1L, Long::sum) == 1) {
      examples.put(
          kind,
          (kind == ValueKind.JSON ? "a list or object" : JsonValues.quote(value))
              + " ("
              + row.location()
              + ")");
    }
    hasObjectList |=
        value instanceof List<?> list && !list.isEmpty() && list.getFirst() instanceof Map;
    if (mayBeVector(structure)) {
      addVector(structure);
    }
  }

  private static Object parse(String text) {
    try {
      return Objects.requireNonNull(JsonValues.parse(text));
    } catch (BadValueException _) {
      return text;
    }
  }

  private static boolean mayBeVector(Object value) {
    return switch (value) {
      case String text -> text.startsWith("[");
      case List<?> list ->
          !list.isEmpty()
              && !(list.getFirst() instanceof Map)
              && !(list.getFirst() instanceof String first
                  && ValueKind.ofCell(first, ',') == ValueKind.TEXT);
      case Map<?, ?> map -> map.containsKey("indices");
      default -> value instanceof float[];
    };
  }

  private void addVector(Object value) {
    try {
      var vector = RowVector.of(value);
      if (shapes.size() < MAX_SHAPES || shapes.containsKey(vector.shape())) {
        shapes.merge(vector.shape(), 1L, Long::sum);
      }
      hasNumberList |= !(value instanceof List<?> list && list.getFirst() instanceof String);
      var numbers = vector.parts().getFirst();
      for (int i = 0; i < numbers.length && !hasVectorFraction; i++) {
        hasVectorFraction = numbers[i] != Math.rint(numbers[i]);
      }
    } catch (BadValueException _) {
      // It is payload, or the upload reports it.
    }
  }

  long values() {
    return values;
  }

  long count(ValueKind kind) {
    return counts.getOrDefault(kind, 0L);
  }

  long count(Set<ValueKind> kinds) {
    return kinds.stream().mapToLong(this::count).sum();
  }

  /** Returns true if there are values, and all but the missing ones are of these kinds. */
  boolean isAll(Set<ValueKind> kinds) {
    return count(kinds) > 0 && count(kinds) == values - count(ValueKind.MISSING);
  }

  /** Returns the first value of a kind that matches, with its location. */
  String example(Predicate<ValueKind> wanted) {
    return examples.entrySet().stream()
        .filter(example -> wanted.test(example.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("its values");
  }

  /** Returns the most frequent shape of its vectors. */
  Optional<ColumnShape> shape() {
    return shapes.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
  }

  /** Returns true if most values are vectors of one shape, and not just lists of integers. */
  boolean holdsEmbeddings() {
    return shape()
        .filter(
            shape ->
                2 * shapes.getOrDefault(shape, 0L) > values
                    && (hasVectorFraction || shape.equals(ColumnShape.SPARSE)))
        .isPresent();
  }

  boolean hasObjectList() {
    return hasObjectList;
  }

  boolean hasNumberList() {
    return hasNumberList;
  }

  /** Returns true if some number has a fraction when read in this style. */
  boolean hasFraction(NumberStyle style) {
    return count(ValueKind.FLOAT) > 0
        || (style == NumberStyle.POINT
            ? hasPointFraction || count(ValueKind.AMBIGUOUS_POINT) > 0
            : count(ValueKind.COMMA) + count(ValueKind.AMBIGUOUS_COMMA) > 0);
  }

  /** Returns the delimiter of the CSV files that have this column, or 0 if none has. */
  char delimiter() {
    return delimiter;
  }

  long meanChars() {
    return chars / Math.max(1, values);
  }
}
