package io.sampo.node.cli.rows;

import io.sampo.node.cli.failure.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/** Reads a table with any delimiter. */
final class CsvRowReader implements RowReader {
  private static final int SAMPLE_CHARS = 1 << 19;
  private static final Pattern TOTAL = Pattern.compile("(?i)((grand )?totals?|sum):?");

  private final Row.Origin origin;
  private final CsvLayout layout;
  private final RowLimitReader text;
  private final CSVParser parser;
  private final Iterator<CSVRecord> records;
  private final Consumer<String> warnings;
  private final List<String> names = new ArrayList<>();

  /** The number of fields up to the last one that has a name. */
  private int width;

  private long line;
  private @Nullable Row last;

  /** True if neither an option nor a warning has settled what quotes mean. */
  private boolean doubtsQuotes;

  /** True if the file may be in the text format of COPY, and no warning has said so. */
  private boolean doubtsEscapes;

  private boolean hasRepeatedHeader;

  CsvRowReader(String file, BufferedReader in, TextOptions options, Consumer<String> warnings)
      throws IOException {
    this.warnings = warnings;
    doubtsQuotes = options.quotes() == null;
    var start = TextDecoder.peek(in, SAMPLE_CHARS);
    char fallback = file.matches("(?is).*\\.(tsv|tab|txt)(\\.\\w+)?") ? '\t' : ',';
    layout = CsvLayout.detect(start, start.length() < SAMPLE_CHARS, fallback, options);
    doubtsEscapes =
        layout.delimiter() == '\t' && (doubtsQuotes || options.quotes() == TextOptions.Quotes.NONE);
    origin = new Row.Origin(file, "line", layout.delimiter(), Collections.unmodifiableList(names));
    text = new RowLimitReader(in);
    var lines = new BufferedReader(text);
    boolean hasTitle = false;
    for (long i = 1; i < layout.firstLine(); i++) {
      var skipped = lines.readLine();
      if (skipped == null) {
        break;
      }
      hasTitle |= !skipped.matches("(?i)[\\s,;|\"]*(sep=.*)?");
    }
    if (hasTitle && options.headerLine() == null) {
      warnings.accept(
          "%s: line %s is the header, and the lines above it are skipped; --header names another"
              .formatted(file, layout.firstLine()));
    }
    parser = layout.parse(lines);
    records = parser.iterator();
    name(options.columns().isEmpty() ? readHeader(options) : options.columns());
  }

  private List<String> readHeader(TextOptions options) throws IOException {
    var header = Objects.requireNonNullElse(nextCells(), List.<String>of());
    if (!TextDecoder.isValid(header)) {
      throw CommandFailure.usage(
          "%s, line %s: the header is not valid UTF-8".formatted(origin.file(), line),
          "Name the file's encoding, such as --encoding windows-1252.");
    }
    var data = CsvLayout.dataCell(header);
    if (options.headerLine() == null && data.isPresent()) {
      throw CommandFailure.usage(
          "%s, line %s: this does not look like a header, because it holds %s"
              .formatted(origin.file(), line, JsonValues.quote(data.get())),
          "Name the columns with --columns A,B,C, or the header's line with --header N.");
    }
    return header;
  }

  private void name(List<String> header) {
    var taken = new HashSet<String>();
    for (var cell : header) {
      var wanted = cell.isBlank() ? "column_" + (names.size() + 1) : cell.strip();
      var name = wanted;
      for (int copy = 2; !taken.add(name); copy++) {
        name = wanted + "_" + copy;
      }
      if (!name.equals(wanted)) {
        warnings.accept(
            "%s: the header repeats '%s', so that column is named '%s'"
                .formatted(origin.file(), wanted, name));
      }
      names.add(name);
      width = cell.isBlank() ? width : names.size();
    }
  }

  @Override
  public @Nullable Row next() throws IOException {
    var cells = nextCells();
    if (cells == null) {
      if (last != null
          && last.values().values().stream()
              .limit(1)
              .anyMatch(cell -> TOTAL.matcher(String.valueOf(cell)).matches())) {
        warnings.accept(
            last.location() + " looks like a row of totals, and is loaded like any other");
      }
      return null;
    }
    checkForOtherRows(cells);
    var values = new LinkedHashMap<String, @Nullable Object>();
    boolean fits = cells.size() >= width;
    for (int i = 0; i < cells.size(); i++) {
      if (!cells.get(i).isBlank() && !isNull(cells.get(i))) {
        fits &= i < names.size();
        values.put(i < names.size() ? names.get(i) : "column_" + (i + 1), decode(cells.get(i)));
      }
    }
    var row = new Row(origin, line, values, null);
    var delimiter = layout.delimiter() == '\t' ? "a tab" : "'" + layout.delimiter() + "'";
    last =
        fits
            ? TextDecoder.check(row)
            : row.withFault(
                null,
                "the row has %s fields and the header has %s%s"
                    .formatted(
                        cells.size(),
                        width,
                        cells.size() > width
                            ? "; a value with " + delimiter + " needs quotes"
                            : ""));
    return last;
  }

  /** PostgreSQL and MySQL write this in their tab-separated format. */
  private boolean isNull(String cell) {
    return (layout.delimiter() == '\t' || isEscaped()) && cell.equals("\\N");
  }

  private boolean isEscaped() {
    return layout.quotes() == TextOptions.Quotes.POSTGRES;
  }

  /** Only an option decodes escapes, because a Windows path may look the same. */
  private String decode(String cell) {
    if (doubtsEscapes && CopyEscapes.looksEscaped(cell)) {
      doubtsEscapes = false;
      warnings.accept(
          "%s, line %s: the backslashes in %s are kept; if PostgreSQL's COPY wrote the file, --quotes postgres decodes them"
              .formatted(origin.file(), line, JsonValues.quote(cell)));
    }
    return isEscaped() ? CopyEscapes.decode(cell) : cell;
  }

  /**
   * Reports fields that are more likely several rows, or the header of a file that was appended.
   */
  private void checkForOtherRows(List<String> cells) {
    if (!hasRepeatedHeader && width > 1 && cells.equals(names)) {
      hasRepeatedHeader = true;
      warnings.accept(
          "%s, line %s repeats the header, and is loaded like any other row"
              .formatted(origin.file(), line));
    }
    long lastLine = layout.firstLine() + parser.getCurrentLineNumber() - 1;
    if (doubtsQuotes && lastLine > line && layout.hidesRows(cells)) {
      var problem =
          "%s, line %s: a quote joins the lines up to %s into one row, although each looks like a row"
              .formatted(origin.file(), line, lastLine);
      if (layout.delimiter() == '\t' && width > 1) {
        throw CommandFailure.usage(
            problem, "Pass --quotes none if they are rows, or else --quotes doubled.");
      }
      doubtsQuotes = false;
      warnings.accept(problem + "; --quotes none keeps them apart");
    }
  }

  /** Returns the fields of the next row that is not empty. */
  private @Nullable List<String> nextCells() throws IOException {
    try {
      while (true) {
        text.startRow();
        line = layout.firstLine() + parser.getCurrentLineNumber();
        if (!records.hasNext()) {
          return null;
        }
        var cells = Arrays.asList(records.next().values());
        if (!cells.stream().allMatch(String::isBlank)) {
          return cells;
        }
      }
    } catch (UncheckedIOException e) {
      if (!(e.getCause() instanceof CSVException)) {
        throw new IOException("line " + line + ": " + CommandFailure.reason(e), e);
      }
      throw CommandFailure.usage(
          "%s, line %s: %s"
              .formatted(
                  origin.file(),
                  line,
                  CsvLayout.isUnclosedQuote(e)
                      ? "a quote is never closed"
                      : "text follows the closing quote of a field"),
          "Double the quotes inside a quoted field, or pass --quotes none or --quotes backslash.");
    }
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
