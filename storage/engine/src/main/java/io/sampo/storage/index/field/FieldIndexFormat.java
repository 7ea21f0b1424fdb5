package io.sampo.storage.index.field;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.text.TextAnalyzer;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The file format of one payload index of a sealed segment. Its sections hold the components of a
 * {@link FieldIndex} in order, and the last one names what was indexed. A malformed file causes a
 * {@link RuntimeException}.
 */
public final class FieldIndexFormat {
  /** The magic number of a payload index file: "SPI1" in little-endian order. */
  private static final int FORMAT = 0x31495053;

  private FieldIndexFormat() {}

  /** Returns true if the file indexes this field with this schema. Reads only the file's end. */
  public static boolean matches(MemorySegment file, JsonPath field, FieldSchema schema) {
    var stored = new IndexFileSectionReader(file, FORMAT).last();
    byte[] wanted = definition(field, schema);
    return stored.byteSize() == wanted.length
        && Arrays.equals(stored.toArray(ValueLayout.JAVA_BYTE), wanted);
  }

  /**
   * Encodes the field path and the schema settings that determine an index file's content. The
   * remaining settings are applied when the file is opened.
   */
  private static byte[] definition(JsonPath field, FieldSchema schema) {
    return String.join(
            "\n",
            field.text(),
            schema.type().name(),
            Objects.requireNonNullElse(schema.params().nested(), ""),
            schema.type() == FieldType.TEXT ? TextAnalyzer.fingerprint(schema.text()) : "")
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Reads a whole untrusted file and checks it against the segment's row count. */
  public static void validate(MemorySegment file, FieldSchema schema, int rows) {
    open(file, schema).validate(rows);
  }

  static FieldIndex open(MemorySegment file, FieldSchema schema) {
    var in = new IndexFileSectionReader(file, FORMAT);
    var elements = schema.params().nested() == null ? null : new NestedElementRowMap(in.nextInts());
    ValueToRowsIndex values =
        switch (schema.type()) {
          case KEYWORD, UUID, BOOL -> TermIndex.open(TermIndex.Kind.of(schema), in);
          case INTEGER, FLOAT, DATETIME -> NumberIndex.open(schema, in);
          case GEO -> GeoIndex.open(in);
          case TEXT -> TextIndex.open(schema.text(), in);
        };
    var present = RowBitmap.open(in);
    var nulls = RowBitmap.open(in);
    var counts = ValuesCountIndex.open(in);
    if (values instanceof GeoIndex geo && in.remaining() > 1) {
      values = geo.withCells(in.nextLongs());
    } else if (values instanceof NumberIndex numbers && in.remaining() > 1) {
      values = numbers.withBuckets(in.nextLongs());
    }
    return new FieldIndex(elements, values, present, nulls, counts);
  }

  /** Merges partial indexes, each covering a range of rows, into one index file. */
  static void write(
      JsonPath field,
      FieldSchema schema,
      List<Part<FieldIndex>> byRow,
      IndexFileSectionWriter out) {
    var parts = byRow;
    if (schema.params().nested() != null) {
      NestedElementRowMap.write(
          Part.map(byRow, index -> Objects.requireNonNull(index.elements())), out);
      parts = byElement(byRow);
    }
    Ints rowsByKey = null;
    switch (schema.type()) {
      case KEYWORD, UUID, BOOL -> TermIndex.write(values(parts, TermIndex.class), out);
      case INTEGER, FLOAT, DATETIME ->
          rowsByKey = NumberIndex.write(values(parts, NumberIndex.class), out);
      case GEO -> GeoIndex.write(values(parts, GeoIndex.class), out);
      case TEXT -> TextIndex.write(schema.text(), values(parts, TextIndex.class), out);
    }
    RowBitmap.write(Part.map(parts, FieldIndex::present), out);
    RowBitmap.write(Part.map(parts, index -> index.nulls()), out);
    ValuesCountIndex.write(Part.map(parts, FieldIndex::counts), out);
    // A release that does not know a section in this place ignores it.
    if (schema.type() == FieldType.GEO) {
      GeoIndex.writeCells(values(parts, GeoIndex.class), out);
    } else if (rowsByKey != null) {
      RowBuckets.write(rowsByKey, out);
    }
    out.putBytes(definition(field, schema));
    out.endSection();
    out.finish(FORMAT);
  }

  /**
   * Converts the start offset of each partial index from a row number to an array element number,
   * as nested indexes require.
   */
  private static List<Part<FieldIndex>> byElement(List<Part<FieldIndex>> byRow) {
    var parts = new ArrayList<Part<FieldIndex>>();
    int elements = 0;
    for (var part : byRow) {
      parts.add(new Part<>(part.data(), elements));
      elements = Math.addExact(elements, part.data().numbersBelow(Integer.MAX_VALUE));
    }
    return parts;
  }

  private static <T> List<Part<T>> values(List<Part<FieldIndex>> parts, Class<T> type) {
    return Part.map(parts, index -> type.cast(index.values()));
  }
}
