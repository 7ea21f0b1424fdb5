package io.sampo.storage.index.field;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Objects;
import java.util.function.Consumer;

/** Writes index files to native memory instead of a disk. */
public final class InMemoryIndexFiles {
  private InMemoryIndexFiles() {}

  static MemorySegment write(Consumer<IndexFileSectionWriter> content) {
    var bytes = new ByteArrayOutputStream();
    try (var arena = Arena.ofConfined()) {
      content.accept(
          new IndexFileSectionWriter(
              buffer -> {
                var chunk = new byte[buffer.remaining()];
                buffer.get(chunk);
                bytes.writeBytes(chunk);
              },
              size -> arena.allocate(size, Long.BYTES)));
    }
    return Arena.ofAuto().allocateFrom(ValueLayout.JAVA_BYTE, bytes.toByteArray());
  }

  static MemorySegment write(SegmentPayloadIndexes indexes, JsonPath field, FieldSchema schema) {
    return write(Objects.requireNonNull(indexes.fileContent(field, schema)));
  }

  /** Returns the mapped form of indexes that are on the heap. */
  public static SegmentPayloadIndexes mapped(SegmentPayloadIndexes indexes) {
    var mapped = SegmentPayloadIndexes.empty();
    indexes
        .schemas()
        .forEach((field, schema) ->
            mapped.map(field, schema, write(indexes, field, schema), () -> {}, e -> e));
    return mapped;
  }
}
