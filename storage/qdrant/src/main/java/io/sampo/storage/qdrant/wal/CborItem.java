package io.sampo.storage.qdrant.wal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A CBOR value in a file, whose parts are located without decoding them. A WAL entry can hold a
 * whole upload batch, so its points are decoded one at a time to bound heap use.
 *
 * @param bytes starts with the value, and may extend beyond it
 */
public record CborItem(SourceFile bytes, ImportMemoryTracker heap) {
  /** Extra nesting depth allowed for the WAL operation that encloses a payload or a filter. */
  private static final int ENVELOPE_DEPTH = 8;

  private static final int NULL = 0xF6;
  private static final int MAP_TYPE = 5;
  private static final int HEAP_BYTES_PER_MEMBER = 200;

  private static final CBORFactory CBOR =
      CBORFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              Payloads.JSON
                  .streamReadConstraints()
                  .rebuild()
                  .maxNestingDepth(Payloads.MAX_DEPTH + ENVELOPE_DEPTH)
                  .build())
          .build();

  /**
   * Decodes the value. The caller must not retain the result, because its memory reservation is
   * reused for the next value.
   */
  ParsedJsonValue tree() {
    return ParsedJsonValue.borrowed(bytes, CBOR, heap);
  }

  /** Decodes the value for long-term use. Its memory stays reserved until the reader is closed. */
  public ParsedJsonValue retainedTree() {
    return ParsedJsonValue.retained(bytes, CBOR, heap);
  }

  boolean isNull() {
    return bytes.u8(0) == NULL;
  }

  boolean isMap() {
    return bytes.u8(0) >> 5 == MAP_TYPE;
  }

  /**
   * Returns the first member of a map without decoding its value. Qdrant serializes a Rust enum as
   * a map whose only key names the variant.
   */
  Map.Entry<String, CborItem> firstMember() {
    try (var scanner = open(JsonToken.START_OBJECT)) {
      bytes.require(scanner.next() == JsonToken.FIELD_NAME, "an operation is empty");
      var name = scanner.name();
      scanner.next();
      return Map.entry(name, part(scanner.offset(), bytes.size()));
    } catch (IOException _) {
      throw invalid();
    }
  }

  /** Returns a member of this map, or a CBOR null item if the member is absent. */
  CborItem get(String name) {
    var absent = SourceFile.of(bytes.path(), new byte[] {(byte) NULL});
    return members().getOrDefault(name, new CborItem(absent, heap));
  }

  Map<String, CborItem> members() {
    var members = new LinkedHashMap<String, CborItem>();
    long heapBytes = 0;
    try (var scanner = open(JsonToken.START_OBJECT)) {
      for (var token = scanner.next(); token == JsonToken.FIELD_NAME; ) {
        var name = scanner.name();
        heapBytes += HEAP_BYTES_PER_MEMBER + 2L * name.length();
        heap.borrow(bytes.path(), heapBytes);
        scanner.next();
        long start = scanner.offset();
        token = scanner.skipValue();
        members.put(name, part(start, scanner.offset()));
      }
      return members;
    } catch (IOException _) {
      throw invalid();
    }
  }

  /** Returns the elements of an array. Only their offsets are on the heap. */
  List<CborItem> elements() {
    var found = IntStream.builder();
    try (var scanner = open(JsonToken.START_ARRAY)) {
      for (var token = scanner.next(); token != JsonToken.END_ARRAY; token = scanner.skipValue()) {
        heap.retain(2L * Integer.BYTES);
        found.add(scanner.offset());
      }
      found.add(scanner.offset());
    } catch (IOException _) {
      throw invalid();
    }
    var offsets = found.build().toArray();
    return new LazyList<>(offsets.length - 1, i -> part(offsets[i], offsets[i + 1]));
  }

  private CborScanner open(JsonToken container) throws IOException {
    return new CborScanner(CBOR, bytes, heap, container);
  }

  private CborItem part(long start, long end) {
    return new CborItem(bytes.slice(start, end - start), heap);
  }

  UnreadableQdrantDataException invalid() {
    return bytes.damaged("an operation is invalid");
  }
}
