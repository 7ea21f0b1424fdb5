package io.sampo.node.cli.rows;

import io.sampo.node.cli.failure.CommandFailure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One record of a file.
 *
 * @param number its line or row in the file, from 1
 * @param values by column, in the types of {@link JsonValues}. Empty cells are left out.
 * @param fault why the row cannot be loaded; the values are then whatever could be read
 */
public record Row(
    Origin origin, long number, Map<String, @Nullable Object> values, @Nullable Fault fault) {
  /**
   * The file of a row.
   *
   * @param unit what the numbers of its rows count: "line" or "row"
   * @param delimiter that of a CSV file, whose values are all strings; otherwise 0
   * @param header the columns of a CSV file, including those without any value
   */
  public record Origin(String file, String unit, char delimiter, List<String> header) {
    public static Origin typed(String file, String unit) {
      return new Origin(file, unit, '\0', List.of());
    }

    public boolean isUntyped() {
      return delimiter != '\0';
    }
  }

  /** What is wrong with a row, and in which column if that is known. */
  public record Fault(@Nullable String column, String reason) {}

  public Row withFault(@Nullable String column, String reason) {
    return new Row(origin, number, values, new Fault(column, reason));
  }

  /** Names the file and the position, such as "a.csv, line 7". */
  public String location() {
    return origin.file() + ", " + origin.unit() + " " + number;
  }

  /** Returns the error that this row's fault causes. */
  public CommandFailure error() {
    var cause = Objects.requireNonNull(fault);
    var column = cause.column() == null ? "" : ", column '" + cause.column() + "'";
    return CommandFailure.usage(
        location() + column + ": " + cause.reason(),
        "Correct the row, or pass --rejects FILE to collect such rows and load the others.");
  }
}
