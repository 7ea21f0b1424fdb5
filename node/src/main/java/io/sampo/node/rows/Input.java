package io.sampo.node.rows;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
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

  private final List<DataFile> files = new ArrayList<>();
  private final ReadOptions options;
  private final Consumer<String> warnings;
  private final Set<String> warned = new HashSet<>();

  private Input(ReadOptions options, Consumer<String> warnings) {
    this.options = options;
    this.warnings = warnings;
  }

  /** Opens the files. Each warning about them is reported once. */
  public static Input open(
      List<String> names,
      InputStream standardInput,
      Path temporaryFolder,
      ReadOptions options,
      Consumer<String> warnings)
      throws DataException {
    var input = new Input(options, warnings);
    try {
      for (var name : names) {
        input.files.add(DataFile.open(name, standardInput, temporaryFolder));
      }
      return input;
    } catch (DataException e) {
      input.close();
      throw e;
    }
  }

  /** Returns a text that changes when a file does, or the way to read it. */
  public String identity() {
    return files.stream().map(DataFile::identity).toList() + " " + options;
  }

  public String firstName() {
    return files.getFirst().name();
  }

  /** What the files of binary formats record about themselves. */
  public record Schema(long rows, Set<String> columns) {}

  /** Returns the total of the files' rows and all of their columns, unless a file is text. */
  public Optional<Schema> schema() throws DataException {
    long rows = 0;
    var columns = new HashSet<String>();
    for (var file : tables()) {
      if (file.format() == DataFile.Format.TEXT) {
        return Optional.empty();
      }
      var schema = schema(file);
      rows += schema.rows();
      columns.addAll(schema.columns());
    }
    if (!arrays().isEmpty()) {
      requireVectors(rows);
    }
    return Optional.of(new Schema(rows, columns));
  }

  private Schema schema(DataFile file) throws DataException {
    try (var reader = file.read(options, this::warn)) {
      return reader.schema().orElseThrow();
    } catch (IOException | RuntimeException e) {
      throw file.failure(e);
    }
  }

  private void requireVectors(long rows) throws DataException {
    long vectors = 0;
    for (var file : arrays()) {
      vectors += schema(file).rows();
    }
    if (vectors != rows) {
      throw new DataException(
          "The .npy files have %s vectors, but the other files have %s rows"
              .formatted(vectors, rows),
          "Vectors and rows are matched by position, so their numbers must be equal.");
    }
  }

  private List<DataFile> tables() {
    var tables = files.stream().filter(file -> file.format() != DataFile.Format.NPY).toList();
    return tables.isEmpty() ? files : tables;
  }

  private List<DataFile> arrays() {
    var tables = Set.copyOf(tables());
    return files.stream().filter(file -> !tables.contains(file)).toList();
  }

  private void warn(String warning) {
    if (warned.add(warning)) {
      warnings.accept(warning);
    }
  }

  public Cursor read() {
    return new Cursor();
  }

  /** One pass over the rows. */
  public final class Cursor implements AutoCloseable {
    private final Sequence rows = new Sequence(tables());
    private final @Nullable Sequence vectors = arrays().isEmpty() ? null : new Sequence(arrays());
    private @Nullable String exportHeader;
    private long count;

    private Cursor() {}

    /** Returns the next row, or null at the end. */
    public @Nullable Row next() throws DataException {
      var row = rows.next();
      while (row != null && row.values().get(EXPORT_HEADER) instanceof String header) {
        exportHeader = exportHeader == null ? header : exportHeader;
        row.values().remove(EXPORT_HEADER);
        row = row.values().isEmpty() ? rows.next() : row;
      }
      if (vectors == null) {
        return row;
      }
      if (row == null) {
        requireVectors(count);
        return null;
      }
      count++;
      var vector = vectors.next();
      if (row.values().containsKey(NpyRowReader.COLUMN)) {
        throw new DataException(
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
    public void close() throws DataException {
      try (vectors) {
        rows.close();
      }
    }
  }

  /** The rows of several files, of which one is open at a time. */
  private final class Sequence implements AutoCloseable {
    private final Deque<DataFile> left;
    private @Nullable RowReader reader;

    Sequence(List<DataFile> files) {
      left = new ArrayDeque<>(files);
    }

    @Nullable Row next() throws DataException {
      while (!left.isEmpty()) {
        try {
          if (reader == null) {
            reader = left.getFirst().read(options, Input.this::warn);
          }
          var row = reader.next();
          if (row != null) {
            return row;
          }
        } catch (IOException | RuntimeException e) {
          // The libraries report damaged data with unchecked exceptions of many types.
          for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError error) {
              throw error;
            }
          }
          throw left.getFirst().failure(e);
        }
        close();
        left.removeFirst();
      }
      return null;
    }

    @Override
    public void close() throws DataException {
      try (var _ = reader) {
        reader = null;
      } catch (IOException e) {
        throw left.getFirst().failure(e);
      }
    }
  }

  /** Deletes the temporary copies. */
  @Override
  public void close() {
    files.forEach(DataFile::close);
  }
}
