package io.sampo.node.cli.load;

import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.node.cli.rows.Row;
import io.sampo.node.cli.rows.RowVector;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Statistics of the values of one column that are vectors, or look as if they were meant to be. */
final class VectorProfile {
  private static final int MAX_SHAPES = 16;

  /** The start of numbers in brackets, also inside a call such as {@code array([0.5}. */
  private static final Pattern PRINTED =
      Pattern.compile(
          "([\\w.]{1,12}\\()?[\\[{(][\\[{(\\s]*+([\\w.]{1,14}\\([\\[\\s]*+)?[-+]?\\.?\\d");

  /** Bytes as Base64, as hexadecimal digits, or as Python prints them. */
  private static final Pattern ENCODED = Pattern.compile("(\\\\x)?[\\w+/]{32}|b['\"].*\\\\x");

  private final boolean isNamed;
  private final Map<ColumnShape, Long> shapes = new LinkedHashMap<>();
  private long filled;
  private long unreadable;
  private @Nullable String problem;
  private boolean shortened;
  private boolean hasFraction;

  /** A column that {@code isNamed} as a vector may also hold bare numbers, or values by index. */
  VectorProfile(boolean isNamed) {
    this.isNamed = isNamed;
  }

  /** Takes a value, or the structure of a text that holds JSON. */
  void add(Object value, Row row) {
    if ((isNamed || !(value instanceof String)) && RowVector.isAbsent(value)) {
      return;
    }
    filled++;
    if (!mayBeVector(value)) {
      return;
    }
    try {
      add(RowVector.of(value), value);
    } catch (BadValueException e) {
      if (looksNumeric(value) && unreadable++ == 0) {
        problem = e.getMessage() + " (" + row.location() + ")";
        shortened = value instanceof String text && text.contains("...") && text.length() > 40;
      }
    }
  }

  private boolean mayBeVector(Object value) {
    return switch (value) {
      case String text -> isNamed || isPrinted(text);
      case List<?> list ->
          isNamed
              || !(list.getFirst() instanceof Map
                  || (list.getFirst() instanceof String first
                      && ValueKind.ofCell(first, ',') == ValueKind.TEXT));
      case Map<?, ?> map -> isNamed || map.containsKey("indices");
      default -> value instanceof float[];
    };
  }

  private static boolean isPrinted(String text) {
    return !text.isEmpty()
        && ("[{(".indexOf(text.charAt(0)) >= 0
            || text.startsWith("array(")
            || text.startsWith("tensor("))
        && PRINTED.matcher(text).lookingAt();
  }

  private boolean looksNumeric(Object value) {
    return switch (value) {
      case String text ->
          PRINTED.matcher(text).lookingAt()
              || text.startsWith("SparseVector(")
              || ENCODED.matcher(text).lookingAt();
      case List<?> list -> list.stream().anyMatch(this::holdsNumber);
      case Map<?, ?> map -> map.values().stream().anyMatch(this::holdsNumber);
      default -> false;
    };
  }

  private boolean holdsNumber(@Nullable Object value) {
    return value instanceof Number
        || value instanceof float[]
        || (value != null && looksNumeric(value));
  }

  private void add(RowVector vector, Object value) {
    // Without a name, {2023: 0.5} is more likely a table than a vector, unlike pgvector's
    // {1:0.5}/9.
    if (!isNamed
        && vector instanceof RowVector.Sparse
        && value instanceof String text
        && text.endsWith("}")) {
      return;
    }
    if (shapes.size() < MAX_SHAPES || shapes.containsKey(vector.shape())) {
      shapes.merge(vector.shape(), 1L, Long::sum);
    }
    var numbers = vector.parts().getFirst();
    for (int i = 0; i < numbers.length && !hasFraction; i++) {
      hasFraction = numbers[i] != Math.rint(numbers[i]);
    }
  }

  /** Returns true if some value is more than a placeholder, such as an empty list. */
  boolean isFilled() {
    return filled > 0;
  }

  /** Returns the most frequent shape of its vectors. */
  Optional<ColumnShape> shape() {
    return shapes.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
  }

  /** Returns true if most values are vectors of one shape. */
  boolean isUniform() {
    return shapes.values().stream().anyMatch(count -> 2 * count > filled);
  }

  /** Returns true if most values are vectors of one shape, and not just lists of integers. */
  boolean holdsEmbeddings() {
    return isUniform() && (hasFraction || shape().equals(Optional.of(ColumnShape.SPARSE)));
  }

  /** Returns why the first value cannot be read, if most look like vectors and cannot. */
  Optional<String> problem() {
    return Optional.ofNullable(problem).filter(_ -> 2 * unreadable > filled);
  }

  /** Returns true if the program that printed the values has left out numbers. */
  boolean isShortened() {
    return shortened && problem().isPresent();
  }
}
