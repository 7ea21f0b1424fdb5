package io.sampo.node.cli.load;

import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.load.ColumnType.Kind;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the types of payload columns. It warns when a column stays text although it looks like
 * something else.
 */
final class TypeInference {
  private static final Map<Kind, Set<ValueKind>> KINDS =
      new EnumMap<>(
          Map.of(
              Kind.FLOAT, ValueKind.NUMBERS,
              Kind.BOOLEAN, Set.of(ValueKind.BOOLEAN),
              Kind.DATE, Set.of(ValueKind.ISO_DATE),
              Kind.JSON, Set.of(ValueKind.JSON)));

  private final Survey survey;
  private final StoredPayloads stored;
  private final @Nullable NumberStyle chosenStyle;
  private final Consumer<String> warnings;

  /**
   * The number styles that the input proves: each is the only one in which some column of numbers
   * can be read.
   */
  private final Set<NumberStyle> evidence = EnumSet.noneOf(NumberStyle.class);

  TypeInference(
      Survey survey,
      StoredPayloads stored,
      @Nullable NumberStyle chosenStyle,
      Consumer<String> warnings) {
    this.survey = survey;
    this.stored = stored;
    this.chosenStyle = chosenStyle;
    this.warnings = warnings;
    survey.columns().values().stream()
        .filter(column -> column.isAll(ValueKind.NUMBERS))
        .forEach(column -> evidence.addAll(styles(column)));
  }

  private static Set<NumberStyle> styles(ColumnProfile column) {
    var styles = EnumSet.noneOf(NumberStyle.class);
    if (column.count(ValueKind.POINT) > 0) {
      styles.add(NumberStyle.POINT);
    }
    if (column.count(ValueKind.COMMA) > 0) {
      styles.add(NumberStyle.COMMA);
    }
    return styles;
  }

  /** Returns the type that the user named for a column. */
  ColumnType parse(String column, String type) {
    return ColumnType.parse(
        type, type.matches("(?i)integer|float") ? chooseStyle(column) : NumberStyle.POINT);
  }

  /**
   * Returns a column's type: the one that the collection has under its key if the column's values
   * fit that, and otherwise the type of those values.
   */
  ColumnType infer(String name) {
    var column = survey.profile(name);
    var earlier = stored.type(survey.payloadKey(name)).orElse(null);
    boolean isCsv = column.delimiter() != 0;
    if (earlier == null || survey.export().isPresent()) {
      return inferFromValues(name);
    } else if (isCsv && earlier == Kind.TEXT) {
      if (!stored.holdsCodes(survey.payloadKey(name))
          && (column.isAll(ValueKind.NUMBERS)
              || column.isAll(Set.of(ValueKind.BOOLEAN))
              || column.isAll(Set.of(ValueKind.JSON)))) {
        warn(
            name,
            "is loaded as text, because the collection has text there; --type overrides that");
      }
      return ColumnType.inferred(Kind.TEXT);
    } else if (isCsv && column.count(ValueKind.MISSING) == column.values()) {
      return ColumnType.inferred(earlier);
    }
    var own = inferFromValues(name);
    if (earlier == Kind.INTEGER && own.kind() == Kind.FLOAT && column.isWhole()) {
      // Load whole floats as integers, because pandas turns a column of integers into floats as
      // soon as one value is missing.
      return new ColumnType(Kind.INTEGER, own.style(), null, true);
    }
    return earlier == Kind.FLOAT && own.kind() == Kind.INTEGER
        ? new ColumnType(Kind.FLOAT, own.style(), null, false)
        : own;
  }

  /** Warns if one condition of a filter cannot match both a column's values and the stored ones. */
  void compare(String name, ColumnType type) {
    var ours = PayloadKind.families(survey.profile(name).kinds(type));
    var theirs = PayloadKind.families(stored.kinds(survey.payloadKey(name)));
    if (!theirs.isEmpty() && !theirs.containsAll(ours)) {
      warnings.accept(
          "column '%s' has %s, but the collection has %s there, so a filter finds only one kind; load all files with the same --type"
              .formatted(
                  survey.key(name), String.join(" and ", ours), String.join(" and ", theirs)));
    }
  }

  private ColumnType inferFromValues(String name) {
    var column = survey.profile(name);
    // Typed values keep their types, so only cells that are mixed with lists become text.
    boolean hasStructures = column.delimiter() == 0 && column.count(ValueKind.JSON) > 0;
    var kind =
        KINDS.entrySet().stream()
            .filter(entry -> column.isAll(entry.getValue()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(hasStructures ? Kind.JSON : Kind.TEXT);
    var type = kind == Kind.FLOAT ? inferNumber(name) : ColumnType.inferred(kind);
    if (kind == Kind.TEXT) {
      explainText(name);
    }
    if (column.count(ValueKind.MISSING) > 0
        && (type.kind() != Kind.TEXT || column.delimiter() == 0)) {
      warn(
          name,
          "has %s missing or infinite, such as %s"
              .formatted(
                  column.count(ValueKind.MISSING) == 1 ? "a value that is" : "values that are",
                  column.example(ValueKind.MISSING::equals)));
    }
    return type;
  }

  private ColumnType inferNumber(String name) {
    var column = survey.profile(name);
    var style = chooseStyle(name);
    var foreign =
        style == NumberStyle.POINT
            ? Set.of(ValueKind.COMMA, ValueKind.DOTTED)
            : Set.of(ValueKind.POINT);
    if (column.count(foreign) > 0) {
      warn(
          name,
          "is text, because %s is not a number with a decimal %s; --decimal and --type override that"
              .formatted(column.example(foreign::contains), style.name().toLowerCase(Locale.ROOT)));
      return ColumnType.inferred(Kind.TEXT);
    }
    return new ColumnType(
        column.hasFraction(style) ? Kind.FLOAT : Kind.INTEGER, style, null, false);
  }

  private NumberStyle chooseStyle(String name) {
    if (chosenStyle != null) {
      return chosenStyle;
    }
    var column = survey.profile(name);
    // In a file of commas that has decimal points, "1,2" is more likely a list than a number.
    if (column.delimiter() == ',' && evidence.contains(NumberStyle.POINT)) {
      return NumberStyle.POINT;
    }
    var known = styles(column).isEmpty() ? evidence : styles(column);
    if (known.size() == 1) {
      return known.iterator().next();
    }
    boolean mayBeThousands = column.delimiter() == ';' || !known.isEmpty();
    var ambiguous =
        mayBeThousands
            ? Set.of(ValueKind.AMBIGUOUS_COMMA, ValueKind.AMBIGUOUS_POINT)
            : Set.of(ValueKind.AMBIGUOUS_COMMA);
    if (styles(column).isEmpty() && column.count(ambiguous) > 0) {
      throw CommandFailure.usage(
          "Column '%s': %s may have a decimal mark or a thousands separator"
              .formatted(name, column.example(ambiguous::contains)),
          "Pass --decimal point or --decimal comma, or --type '" + name + "=text'.");
    }
    return NumberStyle.POINT;
  }

  private void explainText(String name) {
    var column = survey.profile(name);
    long half = Math.max(1, (column.values() - column.count(ValueKind.MISSING) + 1) / 2);
    if (column.count(ValueKind.LOCAL_DATE) >= half) {
      warn(
          name,
          "is text, because %s is not an ISO 8601 date; convert it as with --type '%s=date:d/M/yyyy'"
              .formatted(column.example(ValueKind.LOCAL_DATE::equals), survey.key(name)));
      return;
    }
    boolean mixes =
        PayloadKind.families(column.kinds(null)).contains("numbers")
            && column.count(ValueKind.JSON) == 0;
    if (mixes && (column.count(ValueKind.CODE) > 0 || column.delimiter() != 0)) {
      warn(
          name,
          "has both numbers and text; --type '%s=text' makes them alike"
              .formatted(survey.key(name)));
      return;
    }
    if (column.count(ValueKind.CODE) > 0) {
      return;
    }
    if (column.delimiter() == 0) {
      if (column.count(ValueKind.NUMBERS) + column.count(ValueKind.QUOTED) >= half || mixes) {
        warn(
            name,
            "has numbers, but %s stays text; --type '%s=float' converts or rejects such values"
                .formatted(
                    column.example(
                        kind -> kind != ValueKind.MISSING && !ValueKind.NUMBERS.contains(kind)),
                    survey.key(name)));
      }
      return;
    }
    KINDS.forEach((kind, kinds) -> {
      if (column.count(kinds) + (kind == Kind.FLOAT ? column.count(ValueKind.DECORATED) : 0)
          >= half) {
        var label = kind.name().toLowerCase(Locale.ROOT);
        warn(
            name,
            "is text, because %s is not a %s; --type '%s=%s' rejects such rows"
                .formatted(
                    column.example(other -> other != ValueKind.MISSING && !kinds.contains(other)),
                    kind == Kind.FLOAT ? "number" : kind == Kind.JSON ? "JSON value" : label,
                    name,
                    label));
      }
    });
  }

  private void warn(String column, String text) {
    // An export needs no warning, because its values already have the types that its collection
    // had.
    if (survey.export().isEmpty()) {
      warnings.accept("column '" + survey.key(column) + "' " + text);
    }
  }
}
