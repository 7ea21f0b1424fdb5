package io.sampo.storage.index.field;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.FieldSchema;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Builds the file of one payload index in bounded memory, like an external sort: it indexes rows on
 * the heap, spills each full part to a temporary file, and merges the parts. Not thread-safe.
 */
public final class FieldIndexWriter implements AutoCloseable {
  /**
   * Ratio of a partial index's peak heap usage to its size. The peak occurs while an array is
   * copied into one of twice the length.
   */
  private static final int PEAK_FACTOR = 3;

  private final JsonPath field;
  private final FieldSchema schema;
  private final Reservation memory;
  private final long reservedBytes;
  private final Spill spill;
  private final List<Part<FieldIndex>> parts = new ArrayList<>();
  private AppendableFieldIndex current;
  private int firstRow;

  /** Writes partial indexes to temporary files to free the heap. */
  public interface Spill {
    /** Writes a file and returns its mapping. */
    MemorySegment write(Consumer<IndexFileSectionWriter> content);
  }

  /**
   * Creates a writer.
   *
   * @param reservedBytes the heap that the caller has reserved for this writer
   * @param memory provides more heap for a single row that needs it
   */
  public FieldIndexWriter(
      JsonPath field, FieldSchema schema, long reservedBytes, Reservation memory, Spill spill) {
    this.field = field;
    this.schema = schema;
    this.reservedBytes = reservedBytes;
    this.memory = memory;
    this.spill = spill;
    current = newPart();
  }

  private AppendableFieldIndex newPart() {
    return new AppendableFieldIndex(
        field, schema, new IndexHeapAccounting(memory, Long.MAX_VALUE, reservedBytes));
  }

  /** Indexes a row. Rows must ascend. After an exception the writer can only be closed. */
  public void add(int row, Payload payload) {
    if (payload.isEmpty()) {
      return;
    }
    if (current.memory().usedBytes() > reservedBytes / PEAK_FACTOR) {
      var full = List.of(new Part<>(current.view(), 0));
      var file = spill.write(out -> FieldIndexFormat.write(field, schema, full, out));
      parts.add(new Part<>(FieldIndexFormat.open(file, schema), firstRow));
      current.memory().release();
      current = newPart();
      firstRow = row;
    }
    current.add(row - firstRow, payload.cbor());
  }

  /** Writes the index of all rows. */
  public void finish(IndexFileSectionWriter out) {
    parts.add(new Part<>(current.view(), firstRow));
    FieldIndexFormat.write(field, schema, parts, out);
  }

  @Override
  public void close() {
    current.memory().release();
  }
}
