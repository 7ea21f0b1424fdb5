package io.sampo.node.cli.load;

import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.Row;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Statistics of the values of one column. */
final class ColumnProfile {
  private static final Pattern WHOLE = Pattern.compile("-?\\d{1,15}\\.0+");

  /**
   * The first character of Thai, which is the first script without spaces in Unicode. Lower
   * characters need no lookup of their script.
   */
  private static final char FIRST_UNSPACED = '\u0e00';

  private static final Set<Character.UnicodeScript> UNSPACED =
      EnumSet.of(
          Character.UnicodeScript.HAN,
          Character.UnicodeScript.HIRAGANA,
          Character.UnicodeScript.KATAKANA,
          Character.UnicodeScript.THAI,
          Character.UnicodeScript.LAO,
          Character.UnicodeScript.KHMER,
          Character.UnicodeScript.MYANMAR);

  private final Map<ValueKind, Long> counts = new EnumMap<>(ValueKind.class);

  /** The first value of each kind and its location, in the order of the rows. */
  private final Map<ValueKind, String> examples = new LinkedHashMap<>();

  /**
   * The kinds of the typed values. {@link #parsedKinds} has those of the values inside texts that
   * hold JSON.
   */
  private final Set<PayloadKind> typedKinds = EnumSet.noneOf(PayloadKind.class);

  private final Set<PayloadKind> parsedKinds = EnumSet.noneOf(PayloadKind.class);
  private final VectorProfile vectors;
  private final boolean isText;
  private long values;
  private long chars;
  private long unspacedTexts;
  private boolean hasPointFraction;
  private boolean isWhole = true;
  private boolean hasJsonText;
  private char delimiter;

  /**
   * Creates an empty profile.
   *
   * @param isVector true if the column's name or an option says that it holds vectors
   * @param isText true if the column will be searched as text
   */
  ColumnProfile(boolean isVector, boolean isText) {
    this.vectors = new VectorProfile(isVector);
    this.isText = isText;
  }

  /**
   * Adds a value. Returns the parsed list or object if the value is a text that holds JSON, and
   * otherwise the value itself.
   */
  Object add(Object value, Row row, boolean isUntyped) {
    values++;
    var structure = value;
    ValueKind kind;
    if (value instanceof String text) {
      var cell = text.strip();
      structure = cell.startsWith("[") || cell.startsWith("{") ? parse(cell) : cell;
      if (!(structure instanceof String)) {
        hasJsonText = true;
        PayloadKind.collect(structure, parsedKinds);
      }
      kind = isUntyped ? addCell(cell, structure, row) : ValueKind.ofString(text);
    } else {
      kind = ValueKind.ofTyped(value);
      isWhole &= kind != ValueKind.FLOAT || isWhole(((Number) value).doubleValue());
    }
    if (!isUntyped) {
      PayloadKind.collect(value, typedKinds);
    }
    if (isText) {
      addText(value.toString());
    }
    if (counts.merge(kind, 1L, Long::sum) == 1) {
      var shown = kind == ValueKind.JSON ? "a list or object" : JsonValues.quote(value);
      examples.put(kind, shown + " (" + row.location() + ")");
    }
    if (kind != ValueKind.MISSING) {
      vectors.add(structure, row);
    }
    return structure;
  }

  private ValueKind addCell(String cell, Object structure, Row row) {
    delimiter = row.origin().delimiter();
    var kind = structure instanceof String ? ValueKind.ofCell(cell, delimiter) : ValueKind.JSON;
    hasPointFraction |= kind == ValueKind.POINT && cell.indexOf('.') >= 0;
    if (isWhole && kind != ValueKind.INTEGER && kind != ValueKind.MISSING) {
      isWhole = WHOLE.matcher(cell).matches();
    }
    return kind;
  }

  private static boolean isWhole(double number) {
    return number == Math.rint(number) && Math.abs(number) < 0x1p53;
  }

  private void addText(String text) {
    chars += text.length();
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= FIRST_UNSPACED
          && UNSPACED.contains(Character.UnicodeScript.of(text.codePointAt(i)))) {
        unspacedTexts++;
        return;
      }
    }
  }

  private static Object parse(String text) {
    try {
      return Objects.requireNonNull(JsonValues.parseCell(text));
    } catch (BadValueException _) {
      return text;
    }
  }

  VectorProfile vectors() {
    return vectors;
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

  /** Returns the first value whose kind is wanted, with its location, for a message. */
  String example(Predicate<ValueKind> wanted) {
    return examples.entrySet().stream()
        .filter(example -> wanted.test(example.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("its values");
  }

  /**
   * Returns the kinds that this column's values will have in the payload.
   *
   * @param type the type to which they are converted, or {@code null} for no conversion
   */
  Set<PayloadKind> kinds(@Nullable ColumnType type) {
    var kinds = EnumSet.noneOf(PayloadKind.class);
    if (type == null || !type.chosen() || type.kind() == ColumnType.Kind.JSON) {
      kinds.addAll(typedKinds);
    }
    if (type != null && (type.chosen() || delimiter != 0)) {
      switch (type.kind()) {
        case TEXT -> kinds.add(PayloadKind.TEXT);
        case INTEGER -> kinds.add(PayloadKind.INTEGER);
        case FLOAT -> kinds.add(PayloadKind.FLOAT);
        case BOOLEAN -> kinds.add(PayloadKind.BOOLEAN);
        case DATE -> kinds.add(PayloadKind.DATE);
        case JSON -> {
          if (hasJsonText && type.chosen()) {
            kinds.remove(PayloadKind.TEXT);
          }
          kinds.addAll(parsedKinds);
        }
      }
    }
    return kinds;
  }

  boolean hasJsonText() {
    return hasJsonText;
  }

  /** Returns true if all values are numbers without a fraction, even if they are written as 2.0. */
  boolean isWhole() {
    return isWhole && isAll(ValueKind.NUMBERS);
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

  boolean isText() {
    return isText;
  }

  long meanChars() {
    return chars / Math.max(1, values);
  }

  /** Returns the number of texts with a script that has no spaces between words. */
  long unspacedTexts() {
    return unspacedTexts;
  }
}
