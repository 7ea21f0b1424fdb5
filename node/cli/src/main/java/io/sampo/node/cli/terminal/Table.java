package io.sampo.node.cli.terminal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A table of aligned columns without borders, one line per row. */
public final class Table {
  private static final String GAP = "  ";

  private final List<String> headers;
  private final Set<String> rightAligned = new HashSet<>();
  private final List<List<String>> rows = new ArrayList<>();
  private final int[] widths;

  public Table(String... headers) {
    this.headers = List.of(headers);
    this.widths = this.headers.stream().mapToInt(String::length).toArray();
  }

  public Table alignRight(String... columns) {
    rightAligned.addAll(List.of(columns));
    return this;
  }

  public void add(Object... cells) {
    var row =
        Arrays.stream(cells).map(cell -> TerminalTextFormatter.escape(cell.toString())).toList();
    Arrays.setAll(widths, i -> Math.max(widths[i], TerminalTextFormatter.width(row.get(i))));
    rows.add(row);
  }

  /** Returns the header and the rows, or nothing if there are no rows. */
  public List<String> lines() {
    return rows.isEmpty()
        ? List.of()
        : Stream.concat(Stream.of(headers), rows.stream()).map(this::line).toList();
  }

  private String line(List<String> row) {
    var line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      var cell = row.get(i);
      var padding = " ".repeat(widths[i] - TerminalTextFormatter.width(cell));
      line.append(rightAligned.contains(headers.get(i)) ? padding + cell : cell + padding)
          .append(GAP);
    }
    return line.toString().stripTrailing();
  }
}
