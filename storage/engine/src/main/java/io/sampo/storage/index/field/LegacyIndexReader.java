package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.text.TextAnalyzer;
import java.io.DataInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.roaringbitmap.RoaringBitmap;

/**
 * Loads payload indexes of earlier releases onto the heap, where they serve until the segment has
 * mapped ones. Those releases serialized all indexes of a segment into one big-endian stream. The
 * stream may come from a snapshot, so allocations are reserved first and each index is validated.
 */
public final class LegacyIndexReader {
  /** The first format. Its datetime indexes miss some date notations and are not used. */
  private static final int FIRST_FORMAT = 1;

  /** The newest legacy format version, the only one with nested indexes and value counts. */
  private static final int LAST_FORMAT = 3;

  private final DataInput in;
  private final int format;
  private final IndexHeapAccounting memory;

  private LegacyIndexReader(DataInput in, int format, IndexHeapAccounting memory) {
    this.in = in;
    this.format = format;
    this.memory = memory;
  }

  /**
   * Adds to {@code indexes} those wanted indexes that the stream has with a compatible schema.
   * Throws at the first index that is malformed or does not fit in memory; earlier ones stay
   * loaded.
   *
   * @param rows the segment's row count
   */
  public static void read(
      DataInput in, Map<JsonPath, FieldSchema> wanted, int rows, SegmentPayloadIndexes indexes)
      throws IOException {
    int format = in.readByte();
    require(format >= FIRST_FORMAT && format <= LAST_FORMAT, "the file has an unknown format");
    for (int left = in.readInt(); left > 0; left--) {
      var memory = indexes.newAccounting();
      boolean loaded = false;
      try {
        loaded = new LegacyIndexReader(in, format, memory).readField(wanted, rows, indexes);
      } finally {
        if (!loaded) {
          memory.release();
        }
      }
    }
  }

  private boolean readField(
      Map<JsonPath, FieldSchema> wanted, int rows, SegmentPayloadIndexes indexes)
      throws IOException {
    memory.grow(AppendableFieldIndex.EMPTY_BYTES);
    byte[] name = memory.resize(new byte[0], in.readInt());
    in.readFully(name);
    var field = JsonPath.of(new String(name, StandardCharsets.UTF_8));
    var type = FieldType.valueOf(in.readUTF());
    var analysis = type == FieldType.TEXT ? in.readUTF() : "";
    var array = format == LAST_FORMAT ? in.readUTF() : "";
    var schema = wanted.get(field);
    if (schema == null
        || schema.type() != type
        || !array.equals(Objects.requireNonNullElse(schema.params().nested(), ""))
        || (type == FieldType.TEXT && !analysis.equals(TextAnalyzer.fingerprint(schema.text())))
        || (type == FieldType.DATETIME && format == FIRST_FORMAT)) {
      // Read and discard the index, because the format has no length by which to skip it.
      readIndex(FieldSchema.of(type, array));
      return false;
    }
    var index = readIndex(schema);
    index.validate(rows);
    indexes.put(field, new PayloadIndexState.Legacy(schema, index, memory));
    return true;
  }

  private FieldIndex readIndex(FieldSchema schema) throws IOException {
    var elements = schema.params().nested() == null ? null : readElements();
    ValueToRowsIndex values =
        switch (schema.type()) {
          case KEYWORD, UUID, BOOL ->
              new TermIndex(
                  TermIndex.Kind.of(schema),
                  TermDictionary.readLegacy(in, memory),
                  PostingLists.readLegacy(in, memory),
                  readBitmap(),
                  readBitmap());
          case INTEGER, FLOAT, DATETIME -> NumberIndex.of(schema, readPairs(), readBitmap());
          case GEO -> readLocations();
          case TEXT ->
              new TextIndex(
                  new TextAnalyzer(schema.text()),
                  TermDictionary.readLegacy(in, memory),
                  PostingLists.readLegacy(in, memory),
                  readBitmap(),
                  in.readBoolean() ? readPhrases() : null,
                  in.readBoolean() ? readFrequencies() : null);
        };
    return new FieldIndex(
        elements,
        values,
        readBitmap(),
        readBitmap(),
        format == LAST_FORMAT && in.readBoolean()
            ? new ValuesCountIndex(readBitmap(), readBitmap(), readPairs())
            : null);
  }

  private RowBitmap readBitmap() throws IOException {
    var rows = new RoaringBitmap();
    rows.deserialize(in);
    memory.grow(rows.getLongSizeInBytes());
    return RowBitmap.of(rows);
  }

  private NestedElementRowMap readElements() throws IOException {
    int[] rows = memory.ints(in.readInt());
    for (int element = 0; element < rows.length; element++) {
      rows[element] = in.readInt();
    }
    return new NestedElementRowMap(Ints.of(rows, rows.length));
  }

  private SortedKeyToRowIndex readPairs() throws IOException {
    int size = in.readInt();
    long[] keys = memory.longs(size);
    int[] rows = memory.ints(size);
    for (int i = 0; i < size; i++) {
      keys[i] = in.readLong();
      rows[i] = in.readInt();
    }
    return new SortedKeyToRowIndex(
        List.of(new SortedKeyToRowIndex.Run(Longs.of(keys, size), Ints.of(rows, size))));
  }

  private GeoIndex readLocations() throws IOException {
    var locations = new GeoIndex.Builder(memory);
    for (int left = in.readInt(); left > 0; left--) {
      locations.append(in.readInt(), in.readDouble(), in.readDouble());
    }
    return locations.view();
  }

  private PhraseMatchForwardIndex readPhrases() throws IOException {
    var phrases = new PhraseMatchForwardIndex.Builder(memory);
    for (int row = 0, rows = in.readInt(); row < rows; row++) {
      for (int left = in.readInt(); left > 0; left--) {
        phrases.add(row, in.readInt());
      }
    }
    return phrases.view();
  }

  private TermFrequencies readFrequencies() throws IOException {
    var frequencies = new TermFrequencies.Builder(memory);
    for (int term = 0, terms = in.readInt(); term < terms; term++) {
      for (int left = in.readInt(); left > 0; left--) {
        frequencies.add(term, in.readInt(), in.readInt());
      }
    }
    return frequencies.view();
  }
}
