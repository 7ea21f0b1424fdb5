package io.sampo.node.cli.rows;

import io.sampo.node.cli.failure.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The files of one load as one sequence of rows, which can be read several times. If there are both
 * NumPy arrays and other files, each row of the other files gets the vector with the same position.
 */
public final class Input implements AutoCloseable {
  /**
   * The key under which an export describes its collection: in Parquet's metadata, or in the first
   * JSON line.
   */
  public static final String EXPORT_HEADER = "sampo_export";

  private final List<Part> files = new ArrayList<>();
  private final List<Part> tables = new ArrayList<>();
  private final List<Part> arrays = new ArrayList<>();
  private final TextOptions options;
  private final Consumer<String> warnings;
  private final Set<String> warned = new HashSet<>();

  /** True if each table has an array of its own. */
  private boolean paired;

  private Input(TextOptions options, Consumer<String> warnings) {
    this.options = options;
    this.warnings = warnings;
  }

  /**
   * Opens files and folders. Each warning about them is reported once.
   *
   * @param excluded tests for a file in a folder that is no input
   */
  public static Input open(
      List<String> names,
      Predicate<String> excluded,
      InputStream standardInput,
      Path temporaryFolder,
      TextOptions options,
      Consumer<String> warnings) {
    var input = new Input(options, warnings);
    try {
      for (var name : names) {
        var entries =
            !name.equals("-") && new File(name).isDirectory()
                ? DataFolder.list(Path.of(name), excluded, warnings)
                : List.of(new DataFolder.Entry(name, Map.of()));
        for (var entry : entries) {
          input.add(DataFile.open(entry.name(), standardInput, temporaryFolder), entry.partition());
        }
      }
      input.arrange();
      return input;
    } catch (CommandFailure e) {
      input.close();
      throw e;
    }
  }

  private void add(DataFile file, Map<String, Object> partition) {
    files.add(new Part(file, partition));
    (file.format() == DataFile.Format.NPY ? arrays : tables).add(files.getLast());
  }

  /** Orders the arrays so that they line up with the rows of the tables. */
  private void arrange() {
    if (tables.isEmpty()) {
      tables.addAll(arrays);
      arrays.clear();
      if (FileOrder.isFromWildcard(names(tables))) {
        warn(
            "the rows are numbered in the order of the arguments, which puts file 10 before file 2; name their folder for the natural order");
      }
    } else if (tables.size() == arrays.size()) {
      paired = pairBy(FileOrder::stem) || pairBy(FileOrder::numbers) || alternates();
    }
    if (!paired && !arrays.isEmpty()) {
      sortNumbered(tables);
      sortNumbered(arrays);
    }
  }

  private boolean pairBy(UnaryOperator<String> key) {
    var order = names(tables).stream().map(key).toList();
    var keys = names(arrays).stream().map(key).collect(Collectors.toSet());
    if (keys.size() < arrays.size() || !keys.equals(Set.copyOf(order))) {
      return false;
    }
    arrays.sort(Comparator.comparingInt(array -> order.indexOf(key.apply(array.name()))));
    return true;
  }

  private boolean alternates() {
    for (int i = 0; i < files.size(); i += 2) {
      if (arrays.contains(files.get(i)) == arrays.contains(files.get(i + 1))) {
        return false;
      }
    }
    return true;
  }

  private void sortNumbered(List<Part> parts) {
    if (FileOrder.isFromWildcard(names(parts))) {
      parts.sort(Comparator.comparing(Part::name, FileOrder.NATURAL));
      warn(
          "the files from %s to %s are read in the order of their numbers, not in that of the arguments"
              .formatted(parts.getFirst().name(), parts.getLast().name()));
    }
  }

  private static List<String> names(List<Part> parts) {
    return parts.stream().map(Part::name).toList();
  }

  /** Returns a text that changes when a file does, or the way to read it. */
  public String identity() {
    return files.stream().map(part -> part.file.identity()).toList() + " " + options;
  }

  public String firstName() {
    return tables.getFirst().name();
  }

  /** Returns the files that have the rows. */
  public List<Part> tables() {
    return List.copyOf(tables);
  }

  /** Returns the files that add a vector to each row. */
  public List<Part> arrays() {
    return List.copyOf(arrays);
  }

  /**
   * What a file of a binary format records about itself.
   *
   * @param types by column, a text that is equal for equal types
   */
  public record Schema(long rows, Map<String, String> types, @Nullable PandasIndex index) {}

  /** Checks that the arrays have a vector for each row, given the rows of each table. */
  public void requireVectors(List<Long> rows) {
    var vectors = new ArrayList<Long>();
    for (var array : arrays) {
      vectors.add(array.schema().orElseThrow().rows());
    }
    var hint = "Vectors and rows are matched by position, so their numbers must be equal.";
    if (!arrays.isEmpty() && sum(vectors) != sum(rows)) {
      throw CommandFailure.usage(
          "The .npy files have %s vectors, but the other files have %s rows"
              .formatted(sum(vectors), sum(rows)),
          hint);
    }
    for (int i = 0; i < rows.size() && rows.size() == vectors.size(); i++) {
      if (!rows.get(i).equals(vectors.get(i))) {
        var problem =
            "%s has %s vectors, but %s has %s rows"
                .formatted(arrays.get(i).name(), vectors.get(i), tables.get(i).name(), rows.get(i));
        if (paired) {
          throw CommandFailure.usage(problem, hint);
        }
        warn(problem + "; they are matched by their position in all files together");
        return;
      }
    }
  }

  private static long sum(List<Long> counts) {
    return counts.stream().mapToLong(Long::longValue).sum();
  }

  /** Warns of the options that apply to none of the files, once all have been read. */
  public void warnOfUnusedOptions() {
    var texts = files.stream().filter(part -> part.file.format() == DataFile.Format.TEXT).toList();
    boolean hasCsv = texts.stream().anyMatch(part -> part.file.isTable());
    boolean hasJson = texts.stream().anyMatch(part -> !part.file.isTable());
    warnUnused(
        options.encoding() != null
            && files.stream().allMatch(part -> part.file.format() == DataFile.Format.NPY),
        "--encoding",
        "text");
    warnUnused(options.delimiter() != null && !hasCsv, "--delimiter", "CSV");
    warnUnused(options.quotes() != null && !hasCsv, "--quotes", "CSV");
    warnUnused(options.headerLine() != null && !hasCsv, "--header", "CSV");
    warnUnused(!options.columns().isEmpty() && !hasCsv, "--columns", "CSV");
    warnUnused(options.rowsKey() != null && !hasJson, "--rows", "JSON");
  }

  private void warnUnused(boolean unused, String option, String format) {
    if (unused) {
      warn(option + " has no effect, because no file is read as " + format);
    }
  }

  private void warn(String warning) {
    if (warned.add(warning)) {
      warnings.accept(warning);
    }
  }

  public Cursor read() {
    return new Cursor(tables, arrays, Set.of());
  }

  /** One file. */
  public final class Part {
    private final DataFile file;
    private final Map<String, Object> partition;

    private Part(DataFile file, Map<String, Object> partition) {
      this.file = file;
      this.partition = partition;
    }

    public String name() {
      return file.name();
    }

    /** Returns the schema, unless the file is text. */
    public Optional<Schema> schema() {
      if (file.format() == DataFile.Format.TEXT) {
        return Optional.empty();
      }
      try (var reader = file.read(options, Set.of(), Input.this::warn)) {
        return reader.schema();
      } catch (IOException | RuntimeException e) {
        throw file.failure(e);
      }
    }

    /** Reads this file alone: at least the {@code wanted} columns, or all if that is empty. */
    public Cursor read(Set<String> wanted) {
      return new Cursor(List.of(this), List.of(), wanted);
    }
  }

  /** One pass over the rows. */
  public final class Cursor implements AutoCloseable {
    private final Sequence rows;
    private final @Nullable Sequence vectors;
    private @Nullable String exportHeader;

    private Cursor(List<Part> tables, List<Part> arrays, Set<String> wanted) {
      rows = new Sequence(tables, wanted);
      vectors = arrays.isEmpty() ? null : new Sequence(arrays, wanted);
    }

    /** Returns the next row, or null at the end. */
    public @Nullable Row next() {
      var row = rows.next();
      while (row != null && row.values().get(EXPORT_HEADER) instanceof String header) {
        exportHeader = exportHeader == null ? header : exportHeader;
        row.values().remove(EXPORT_HEADER);
        row = row.values().isEmpty() ? rows.next() : row;
      }
      if (vectors == null || row == null) {
        return row;
      }
      var vector = vectors.next();
      if (row.values().containsKey(NpyRowReader.COLUMN)) {
        throw CommandFailure.usage(
            row.location() + " has a column 'vector', which is the name of the .npy file's column",
            "Rename the column.");
      }
      if (vector != null) {
        row.values().putAll(vector.values());
      }
      return row;
    }

    /** Returns the description of the exported collection, once the first row has been read. */
    public Optional<String> exportHeader() {
      return Optional.ofNullable(exportHeader);
    }

    @Override
    public void close() {
      try (vectors) {
        rows.close();
      }
    }
  }

  /** The rows of several files, of which one is open at a time. */
  private final class Sequence implements AutoCloseable {
    private final Deque<Part> left;
    private final Set<String> wanted;
    private @Nullable RowReader reader;

    Sequence(List<Part> files, Set<String> wanted) {
      left = new ArrayDeque<>(files);
      this.wanted = wanted;
    }

    @Nullable Row next() {
      while (!left.isEmpty()) {
        var part = left.getFirst();
        try {
          if (reader == null) {
            reader = part.file.read(options, wanted, Input.this::warn);
          }
          var row = reader.next();
          if (row != null) {
            return part.partition.isEmpty() ? row : withPartition(row, part.partition);
          }
        } catch (IOException | RuntimeException e) {
          // The libraries report damaged data with unchecked exceptions of many types.
          for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError error) {
              throw error;
            }
          }
          throw part.file.failure(e);
        }
        close();
        left.removeFirst();
      }
      return null;
    }

    private static Row withPartition(Row row, Map<String, Object> partition) {
      if (!row.values().containsKey(EXPORT_HEADER)) {
        partition.forEach((key, value) ->
            row.values().putIfAbsent(key, row.origin().isUntyped() ? value.toString() : value));
      }
      return row;
    }

    @Override
    public void close() {
      try (var _ = reader) {
        reader = null;
      } catch (IOException e) {
        throw left.getFirst().file.failure(e);
      }
    }
  }

  /** Deletes the temporary copies. */
  @Override
  public void close() {
    files.forEach(part -> part.file.close());
  }
}
