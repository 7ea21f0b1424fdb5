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

  /**
   * Matches the start of a printed list of numbers, also inside a call such as {@code array([0.5}.
   */
  private static final Pattern PRINTED =
      Pattern.compile(
          "([\\w.]{1,12}\\()?[\\[{(][\\[{(\\s]*+([\\w.]{1,14}\\([\\[\\s]*+)?[-+]?\\.?\\d");

  /**
   * Matches the start of encoded bytes: in Base64, in hexadecimal digits, or as Python prints them.
   */
  private static final Pattern ENCODED = Pattern.compile("(\\\\x)?[\\w+/]{32}|b['\"].*\\\\x");

  private final boolean isNamed;
  private final Map<ColumnShape, Long> shapes = new LinkedHashMap<>();
  private long filled;
  private long unreadable;
  private @Nullable String problem;
  private boolean shortened;
  private boolean hasFraction;

  /**
   * Creates an empty profile.
   *
   * @param isNamed true if the column's name or an option says that it holds vectors. More forms
   *     are then accepted, such as numbers without brackets and objects of values by index.
   */
  VectorProfile(boolean isNamed) {
    this.isNamed = isNamed;
  }

  /** Adds a value. For a text that holds JSON, the caller passes the parsed list or object. */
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
    // Unless the column is named as a vector, {2023: 0.5} is more likely a table than a sparse
    // vector. pgvector's form, {1:0.5}/9, is unambiguous.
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

  /** If most values look like vectors but cannot be read, returns the error of the first. */
  Optional<String> problem() {
    return Optional.ofNullable(problem).filter(_ -> 2 * unreadable > filled);
  }

  /**
   * Returns true if the values cannot be read because the program that printed them has replaced
   * numbers with "...".
   */
  boolean isShortened() {
    return shortened && problem().isPresent();
  }
}
