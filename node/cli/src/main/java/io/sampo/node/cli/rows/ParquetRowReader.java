package io.sampo.node.cli.rows;

import dev.hardwood.HardwoodContext;
import dev.hardwood.InputFile;
import dev.hardwood.reader.ColumnReaders;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.ReaderConfig;
import dev.hardwood.schema.ColumnProjection;
import dev.hardwood.schema.SchemaNode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Reads a Parquet file in batches of a few megabytes, whatever the size of its row groups. It
 * assembles rows from columns, because the library's row reader does not take the length of strings
 * into account for its batches.
 */
final class ParquetRowReader implements RowReader {
  private static final long BATCH_BYTES = 2 << 20;
  private static final int MAX_BATCH_ROWS = 2048;

  /**
   * The heap that a value takes in a batch beyond its stored bytes: its levels and its decoded
   * form.
   */
  private static final int BYTES_PER_VALUE = 12;

  /** Held because the JDK forgets the level of a logger that nobody references. */
  private static final Logger LIBRARY_LOG = Logger.getLogger("dev.hardwood");

  static {
    LIBRARY_LOG.setLevel(Level.OFF);
    // The pages that each column decodes ahead. Two suffice to keep up with an upload.
    System.getProperties().putIfAbsent("hardwood.internal.maxOutstanding", "2");
  }

  private final Row.Origin origin;
  private final HardwoodContext context = HardwoodContext.create(2);
  private final InputFile input;
  private final ParquetFileReader file;
  private final @Nullable Charset bytesAsText;
  private final Map<String, ParquetValues.Column> columns = new LinkedHashMap<>();
  private final List<SchemaNode> fields;
  private final long rows;
  private final @Nullable PandasIndex frameIndex;
  private @Nullable ColumnReaders batches;
  private @Nullable String exportHeader;
  private int batchRows;
  private int index;
  private long number;

  /**
   * Creates a reader of at least the {@code wanted} columns, or of all if that is empty.
   *
   * @param encoding that of the text in binary columns, if the user has named one
   */
  ParquetRowReader(String name, Path path, Set<String> wanted, @Nullable Charset encoding)
      throws IOException {
    input = InputFile.of(path);
    origin = Row.Origin.typed(name, "row");
    try {
      file = ParquetFileReader.open(input, context, ReaderConfig.defaults());
    } catch (IOException | RuntimeException e) {
      context.close();
      throw e;
    }
    var footer = file.getFileMetaData();
    exportHeader = footer.keyValueMetadata().get(Input.EXPORT_HEADER);
    // Impala does not mark its strings as such.
    boolean isImpala = String.valueOf(footer.createdBy()).startsWith("impala");
    bytesAsText = encoding == null && isImpala ? StandardCharsets.UTF_8 : encoding;
    // Some writers leave the footer's own count at 0.
    rows = footer.rowGroups().stream().mapToLong(group -> group.numRows()).sum();
    var all = allFields();
    frameIndex =
        PandasIndex.parse(footer.keyValueMetadata().get("pandas"), rows)
            .filter(found ->
                found.isRange()
                    != all.stream().anyMatch(field -> field.name().equals(found.name())))
            .orElse(null);
    var some = all.stream().filter(field -> wanted.contains(field.name())).toList();
    // A projection would read a name with a dot as a path.
    boolean projects =
        !some.isEmpty() && all.stream().noneMatch(field -> field.name().contains("."));
    fields = projects ? some : all;
  }

  private List<SchemaNode> allFields() {
    return file.getFileSchema().getRootNode().children();
  }

  @Override
  public Optional<Input.Schema> schema() {
    var types = new LinkedHashMap<String, String>();
    allFields().forEach(field -> types.put(field.name(), field.toString()));
    if (frameIndex != null && frameIndex.addsColumn()) {
      types.put(frameIndex.name(), "range");
    }
    return Optional.of(new Input.Schema(rows, types, frameIndex));
  }

  @Override
  public @Nullable Row next() throws IOException {
    var values = new LinkedHashMap<String, @Nullable Object>();
    if (exportHeader != null) {
      values.put(Input.EXPORT_HEADER, exportHeader);
      exportHeader = null;
      return new Row(origin, 0, values, null);
    }
    if (index == batchRows && !nextBatch()) {
      return null;
    }
    if (frameIndex != null && frameIndex.addsColumn()) {
      values.put(frameIndex.name(), frameIndex.start() + frameIndex.step() * number);
    }
    Row.Fault fault = null;
    for (var column : columns.entrySet()) {
      try {
        var value = column.getValue().get(index);
        if (value != null) {
          values.put(column.getKey(), value);
        }
      } catch (BadValueException e) {
        fault = new Row.Fault(column.getKey(), e.getMessage());
      }
    }
    index++;
    return new Row(origin, ++number, values, fault);
  }

  private boolean nextBatch() throws IOException {
    if (number == rows && batches == null) {
      return false;
    }
    if (batches == null) {
      ParquetPages.check(input, file);
      var projection =
          fields.size() == allFields().size()
              ? ColumnProjection.all()
              : ColumnProjection.columns(
                  fields.stream().map(SchemaNode::name).toArray(String[]::new));
      batches = file.buildColumnReaders(projection).batchSize(batchSize()).build();
    }
    if (!batches.nextBatch()) {
      if (number != rows) {
        throw new IOException("it has %s rows, but its footer counts %s".formatted(number, rows));
      }
      return false;
    }
    columns.putAll(ParquetValues.bind(fields, batches, bytesAsText));
    batchRows = batches.getRecordCount();
    index = 0;
    return true;
  }

  /** Returns the number of rows that fit into a batch in the row group with the largest rows. */
  private int batchSize() {
    long rowBytes = 1;
    for (var group : file.getFileMetaData().rowGroups()) {
      long bytes =
          group.columns().stream()
              .mapToLong(chunk ->
                  chunk.metaData().totalUncompressedSize()
                      + BYTES_PER_VALUE * chunk.metaData().numValues())
              .sum();
      rowBytes = Math.max(rowBytes, bytes / Math.max(1, group.numRows()));
    }
    return Math.clamp(BATCH_BYTES / rowBytes, 1, MAX_BATCH_ROWS);
  }

  @Override
  public void close() throws IOException {
    try (context;
        file) {
      if (batches != null) {
        batches.close();
      }
    }
  }
}
