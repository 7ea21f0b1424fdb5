package io.sampo.node.cli.rows;

import io.sampo.node.cli.rows.TextOptions.Quotes;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;

/**
 * The dialect of a CSV file, and where its table starts.
 *
 * @param firstLine the line of the header, or of the first row if there is none
 */
record CsvLayout(char delimiter, Quotes quotes, long firstLine) {
  /**
   * The candidates, in the order that decides a tie: values hold commas more often than semicolons.
   */
  private static final String DELIMITERS = "\t;,|";

  /** Excel's way to declare the delimiter. */
  private static final Pattern SEP_LINE =
      Pattern.compile("(?i)\"?sep=(.)\"?[^\\r\\n]*(\\r\\n|\\r|\\n)");

  private static final Pattern NUMBER = Pattern.compile("[-+]?[\\d.,]*\\d(?i:e[-+]?\\d+)?");
  private static final Pattern YEAR = Pattern.compile("(1[89]|20)\\d\\d");
  private static final int MAX_SAMPLE_ROWS = 500;
  private static final int MAX_TITLE_ROWS = 30;

  private record Fields(long line, List<String> cells) {
    long filled() {
      return cells.stream().filter(cell -> !cell.isBlank()).count();
    }
  }

  /** The rows that a dialect finds, without empty ones, up to the first misplaced quote. */
  private record Sample(CsvLayout dialect, List<Fields> rows, boolean broken) {
    int usualWidth() {
      return rows.stream()
          .collect(Collectors.groupingBy(row -> row.cells().size(), Collectors.counting()))
          .entrySet()
          .stream()
          .max(
              Map.Entry.<Integer, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
          .map(Map.Entry::getKey)
          .orElse(0);
    }

    double regularity() {
      int width = usualWidth();
      return width < 2
          ? 0
          : rows.stream().filter(row -> row.cells().size() == width).count()
              / (rows.size() + (broken ? 1.0 : 0));
    }
  }

  /**
   * Detects the layout from the start of a file.
   *
   * @param whole true if the text is the whole file
   * @param fallback the delimiter of a file that seems to have one column
   */
  static CsvLayout detect(String text, boolean whole, char fallback, TextOptions options) {
    var declared = SEP_LINE.matcher(text);
    boolean isDeclared = declared.lookingAt();
    long first = options.headerLine() != null ? options.headerLine() : isDeclared ? 2 : 1;
    var table = text.lines().skip(first - 1).collect(Collectors.joining("\n"));
    var candidates =
        options.delimiter() != null
            ? options.delimiter().toString()
            : isDeclared ? declared.group(1) : DELIMITERS;
    var best =
        sample(
            table,
            whole,
            candidates.length() == 1 ? candidates.charAt(0) : fallback,
            first,
            options);
    double highest = 0;
    for (int i = 0; i < candidates.length(); i++) {
      if (table.indexOf(candidates.charAt(i)) >= 0) {
        var sample = sample(table, whole, candidates.charAt(i), first, options);
        if (sample.regularity() > highest) {
          highest = sample.regularity();
          best = sample;
        }
      }
    }
    if (options.headerLine() != null || !options.columns().isEmpty() || best.rows().isEmpty()) {
      return best.dialect();
    }
    return new CsvLayout(best.dialect().delimiter(), best.dialect().quotes(), header(best).line());
  }

  private static Sample sample(
      String text, boolean whole, char delimiter, long first, TextOptions options) {
    var quoted =
        new CsvLayout(
                delimiter, Objects.requireNonNullElse(options.quotes(), Quotes.DOUBLED), first)
            .sample(text, whole);
    if (delimiter != '\t' || options.quotes() != null || text.indexOf('"') < 0) {
      return quoted;
    }
    // Many programs write tab-separated files without any quoting.
    var plain = new CsvLayout(delimiter, Quotes.NONE, first).sample(text, whole);
    var complete = plain.rows().subList(0, Math.max(0, plain.rows().size() - (whole ? 0 : 1)));
    int width = plain.usualWidth();
    boolean isRegular = width > 1 && complete.stream().allMatch(row -> row.cells().size() == width);
    // A program that quotes would have closed the quote, and quoted a field that has one inside.
    boolean hasStrayQuote =
        complete.stream()
            .flatMap(row -> row.cells().stream())
            .anyMatch(cell ->
                cell.indexOf('"') >= 0
                    && !(cell.length() > 1 && cell.startsWith("\"") && cell.endsWith("\"")));
    return quoted.broken() || (isRegular && hasStrayQuote) ? plain : quoted;
  }

  /** Returns true if a row spans lines of which each would be a whole row without quoting. */
  boolean hidesRows(List<String> cells) {
    var separator = String.valueOf(delimiter);
    var lines = String.join(separator, cells).lines().filter(line -> !line.isBlank()).toList();
    // Prose has commas and semicolons, so between those the lines must also start like rows.
    return lines.size() > 1
        && lines.stream()
            .map(line -> line.split(Pattern.quote(separator), -1))
            .allMatch(fields ->
                fields.length == cells.size()
                    && (delimiter == '\t' || NUMBER.matcher(fields[0]).matches()));
  }

  private Sample sample(String text, boolean whole) {
    var rows = new ArrayList<Fields>();
    try (var parser = parse(new StringReader(text))) {
      long line = firstLine;
      for (var records = parser.iterator(); rows.size() < MAX_SAMPLE_ROWS && records.hasNext(); ) {
        var row = new Fields(line, records.next().toList());
        if (row.filled() > 0) {
          rows.add(row);
        }
        line = firstLine + parser.getCurrentLineNumber();
      }
      return new Sample(this, rows, false);
    } catch (IOException | UncheckedIOException e) {
      return new Sample(this, rows, whole || !isUnclosedQuote(e));
    }
  }

  /** Matches on the message, because the parser has one exception for all syntax errors. */
  static boolean isUnclosedQuote(Exception failure) {
    return String.valueOf(failure.getMessage()).contains("EOF reached");
  }

  /** Returns the first row after any title, unless that row does not look like a header. */
  private static Fields header(Sample sample) {
    var rows = sample.rows();
    int width = sample.usualWidth();
    long used =
        IntStream.range(0, width)
            .filter(i ->
                rows.stream()
                    .anyMatch(row -> row.cells().size() == width && !row.cells().get(i).isBlank()))
            .count();
    for (int i = 1;
        i < Math.min(rows.size(), MAX_TITLE_ROWS) && rows.get(i - 1).filled() < used;
        i++) {
      var row = rows.get(i);
      var below = rows.subList(i, rows.size());
      // A data frame's index has no name.
      boolean complete =
          row.filled() >= (row.cells().getFirst().isBlank() ? Math.max(2, used - 1) : used);
      if (complete
          && dataCell(row.cells()).isEmpty()
          && row.cells().stream().filter(cell -> !cell.isBlank()).distinct().count() == row.filled()
          && below.stream().filter(other -> other.cells().size() == width).count()
              >= 0.8 * below.size()
          && IntStream.range(0, i).allMatch(above -> isTitle(rows, above, row))) {
        return row;
      }
    }
    return rows.getFirst();
  }

  private static boolean isTitle(List<Fields> rows, int index, Fields header) {
    var row = rows.get(index);
    var first = row.cells().getFirst();
    int headerIndex = rows.indexOf(header);
    boolean apart = header.line() - row.line() > headerIndex - index;
    // Names of column groups stand above a row of words, which stands above numbers.
    boolean groups =
        index + 1 == headerIndex
            && row.cells().size() == header.cells().size()
            && rows.stream()
                .skip(headerIndex + 1)
                .anyMatch(below -> dataCell(below.cells()).isPresent());
    // The header of a data frame with one column also has one name, since its index has none.
    boolean isFrameHeader = first.isBlank() && row.cells().size() == 2 && header.filled() == 2;
    return (row.filled() == 1 && !isFrameHeader)
        || first.startsWith("#")
        || first.endsWith(":")
        || apart
        || groups;
  }

  /** Returns a cell that a header is unlikely to have. */
  static Optional<String> dataCell(List<String> cells) {
    return cells.stream()
        .map(String::strip)
        .filter(cell ->
            (NUMBER.matcher(cell).matches() && !YEAR.matcher(cell).matches())
                || cell.matches("(?s)\\[\\s*-?\\d.*]"))
        .findFirst();
  }

  CSVParser parse(Reader text) throws IOException {
    var format =
        CSVFormat.RFC4180.builder().setDelimiter(delimiter).setIgnoreSurroundingSpaces(true);
    return (switch (quotes) {
          case DOUBLED -> format;
          case BACKSLASH -> format.setEscape('\\');
          case NONE, POSTGRES -> format.setQuote(null);
        })
        .get()
        .parse(text);
  }
}
