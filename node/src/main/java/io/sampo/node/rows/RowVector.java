package io.sampo.node.rows;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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

  /**
   * Reads a list of numbers, a list of such lists, an object with indices and values, or a text
   * that holds one.
   */
  static RowVector of(@Nullable Object value) throws BadValueException {
    if (value instanceof String text) {
      return of(parse(text.strip()));
    }
    if (value instanceof Map<?, ?> map
        && map.size() == 2
        && map.containsKey("values")
        && map.get("indices") instanceof List<?> indices) {
      return sparse(indices, numbers(map.get("values")));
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

  private static @Nullable Object parse(String text) throws BadValueException {
    if (!text.startsWith("[") && !text.startsWith("{")) {
      throw new BadValueException(JsonValues.quote(text) + " is not a vector");
    }
    if (text.contains("...")) {
      throw new BadValueException("the vector was shortened with '...' when it was printed");
    }
    // NumPy prints spaces for commas, and no digit after the point of a whole number.
    return JsonValues.parse(
        text.contains(",") || text.startsWith("{")
            ? text
            : text.replaceAll("\\.(?!\\d)", ".0")
                .replaceAll("(?<=[\\d\\]])\\s+(?=[-\\d\\[])", ","));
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
