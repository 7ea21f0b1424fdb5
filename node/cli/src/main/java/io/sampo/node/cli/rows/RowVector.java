package io.sampo.node.cli.rows;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A vector in a row. */
public sealed interface RowVector {
  ColumnShape shape();

  /** Returns the arrays of its numbers. */
  List<float[]> parts();

  /** A dense vector. */
  record Dense(float[] values) implements RowVector {
    @Override
    public ColumnShape shape() {
      return new ColumnShape(ColumnShape.Kind.DENSE, values.length);
    }

    @Override
    public List<float[]> parts() {
      return List.of(values);
    }
  }

  /** One or more vectors of the same length. */
  record Multi(List<float[]> parts) implements RowVector {
    @Override
    public ColumnShape shape() {
      return new ColumnShape(ColumnShape.Kind.MULTI, parts.getFirst().length);
    }
  }

  /** A sparse vector. */
  record Sparse(List<Long> indices, float[] values) implements RowVector {
    @Override
    public ColumnShape shape() {
      return ColumnShape.SPARSE;
    }

    @Override
    public List<float[]> parts() {
      return List.of(values);
    }
  }

  /** Returns true for what tables have in place of a vector, such as NaN or an empty list. */
  static boolean isAbsent(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case float[] numbers -> numbers.length == 0;
      case List<?> list -> list.isEmpty();
      case Map<?, ?> map -> map.values().stream().allMatch(Objects::isNull);
      case Number number -> Double.isNaN(number.doubleValue());
      case String text ->
          text.length() <= 4 && text.matches("(?i) *|\\[]|\\{}|n/?a|nan|null|none|<na>|\\\\N");
      default -> false;
    };
  }

  /** Returns true for a text that may be an index of a sparse vector. */
  static boolean isIndex(String text) {
    return !text.isEmpty()
        && text.length() <= 10
        && text.chars().allMatch(c -> c >= '0' && c <= '9');
  }

  /**
   * Reads a list of numbers, a list of such lists, an object with indices and values, an object of
   * values by index, or a text that holds one.
   */
  static RowVector of(@Nullable Object value) throws BadValueException {
    if (value instanceof String text) {
      return of(VectorText.parse(text.strip()));
    }
    if (value instanceof Map<?, ?> map) {
      return ofObject(map);
    }
    if (value instanceof List<?> list
        && !list.isEmpty()
        && (list.getFirst() instanceof List || list.getFirst() instanceof float[])) {
      var parts = new ArrayList<float[]>();
      for (var element : list) {
        parts.add(numbers(element));
        if (parts.getLast().length != parts.getFirst().length || parts.getLast().length == 0) {
          throw new BadValueException(
              "the vectors of the multivector are empty or differ in length");
        }
      }
      return new Multi(parts);
    }
    var numbers = numbers(value);
    if (numbers.length == 0) {
      throw new BadValueException("the vector is empty");
    }
    return new Dense(numbers);
  }

  private static RowVector ofObject(Map<?, ?> map) throws BadValueException {
    if (map.containsKey("values")
        && Set.of("indices", "values", "type", "size", "dim", "dimension", "dimensions", "shape")
            .containsAll(map.keySet())) {
      if (map.get("indices") instanceof List<?> indices) {
        return sparse(indices, numbers(map.get("values")));
      } else if (map.get("type") instanceof Long type && type == 1) {
        return of(numbers(map.get("values"))); // a dense vector of Spark
      }
    }
    var indices = new ArrayList<Long>();
    var values = new ArrayList<Object>();
    for (var member : map.entrySet()) {
      if (!(member.getKey() instanceof String key && isIndex(key))) {
        throw new BadValueException(JsonValues.quote(map) + " is not a vector");
      }
      // A table of such objects has a field for every index, which is null in most rows.
      if (member.getValue() != null) {
        indices.add(Long.parseLong(key));
        values.add(member.getValue());
      }
    }
    return sparse(indices, numbers(values));
  }

  private static Sparse sparse(List<?> indices, float[] values) throws BadValueException {
    if (indices.size() != values.length) {
      throw new BadValueException(
          "the sparse vector has %s indices and %s values"
              .formatted(indices.size(), values.length));
    }
    var checked = new LinkedHashSet<Long>();
    for (var element : indices) {
      if (!(element instanceof Long index) || index >>> Integer.SIZE != 0 || !checked.add(index)) {
        throw new BadValueException(
            "the sparse index "
                + JsonValues.quote(element)
                + " is repeated, or no unsigned 32-bit integer");
      }
    }
    return new Sparse(List.copyOf(checked), values);
  }

  /** Converts a list of numbers. A null becomes NaN. */
  private static float[] numbers(@Nullable Object value) throws BadValueException {
    if (value instanceof float[] numbers) {
      return numbers;
    }
    if (!(value instanceof List<?> list)) {
      throw new BadValueException(JsonValues.quote(value) + " is not a vector");
    }
    var numbers = new float[list.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] =
          switch (list.get(i)) {
            case null -> Float.NaN;
            case Number number -> number.floatValue();
            case String text when text.matches("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?") ->
                Float.parseFloat(text);
            case Object other ->
                throw new BadValueException(
                    "the vector holds " + JsonValues.quote(other) + ", which is not a number");
          };
    }
    return numbers;
  }

  default void requireFinite() throws BadValueException {
    for (var part : parts()) {
      for (int i = 0; i < part.length; i++) {
        if (!Float.isFinite(part[i])) {
          throw new BadValueException(
              "number " + (i + 1) + " of the vector is null, NaN or infinite");
        }
      }
    }
  }
}
