package io.sampo.storage.qdrant.wal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    try (var scanner = new Scanner(JsonToken.START_OBJECT)) {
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
    try (var scanner = new Scanner(JsonToken.START_OBJECT)) {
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
    try (var scanner = new Scanner(JsonToken.START_ARRAY)) {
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

  private CborItem part(long start, long end) {
    return new CborItem(bytes.slice(start, end - start), heap);
  }

  UnreadableQdrantDataException invalid() {
    return bytes.damaged("an operation is invalid");
  }

  /**
   * Streams the tokens of this item, whatever its length. Reserves memory for each token, because
   * the parser buffers some tokens in full.
   */
  private final class Scanner implements AutoCloseable {
    private static final int HEAP_BYTES_PER_BYTE = 8;

    private final CBORParser parser;
    private long tokenBytes;

    /** Opens a map or an array. */
    Scanner(JsonToken container) throws IOException {

      this.parser =
          CBOR.createParser(
              new FilterInputStream(bytes.stream()) {
                @Override
                public int read(byte[] into, int at, int length) throws IOException {
                  tokenBytes += length;
                  heap.borrow(bytes.path(), HEAP_BYTES_PER_BYTE * tokenBytes);
                  return super.read(into, at, length);
                }
              });
      bytes.require(next() == container, "an operation has a value of the wrong type");
    }

    /**
     * Returns the next token. Rejects CBOR tags: Qdrant never writes them, and some tags make the
     * parser keep strings in memory.
     */
    JsonToken next() throws IOException {
      tokenBytes = 0;
      var token = parser.nextToken();
      bytes.require(
          token != null && parser.getCurrentTag() == -1, "an operation is not valid CBOR");
      return Objects.requireNonNull(token);
    }

    /** Skips the value that starts at the current token, and returns the token after it. */
    JsonToken skipValue() throws IOException {
      for (int depth = parser.currentToken().isStructStart() ? 1 : 0; depth > 0; ) {
        var token = next();
        if (token.isStructStart()) {
          depth++;
        } else if (token.isStructEnd()) {
          depth--;
        }
      }
      return next();
    }

    String name() throws IOException {
      return parser.currentName();
    }

    /** Returns the offset of the current token. */
    int offset() {
      return (int) parser.currentTokenLocation().getByteOffset();
    }

    @Override
    public void close() throws IOException {
      parser.close();
    }
  }
}
