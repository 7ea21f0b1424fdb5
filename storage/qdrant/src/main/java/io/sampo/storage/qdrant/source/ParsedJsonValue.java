package io.sampo.storage.qdrant.source;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointId;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A parsed JSON or CBOR value. Reading it as the wrong type reports its file as damaged.
 *
 * @param name the nearest member name, for error messages
 * @param value a Java value as in {@link Payloads}, or the {@code byte[]} of a CBOR byte string;
 *     {@code null} also stands for an absent member
 */
public record ParsedJsonValue(String path, String name, @Nullable Object value) {
  private static final int HEAP_BYTES_PER_NUMBER = 64;
  private static final int HEAP_BYTES_PER_OTHER = 120;

  /** Heap needed per byte of input, for the parser's buffer and the resulting string. */
  private static final int HEAP_BYTES_PER_BYTE = 4;

  /**
   * Parses a JSON settings file. The result's memory stays reserved until {@code heap} is closed.
   */
  public static ParsedJsonValue json(SourceFile file, ImportMemoryTracker heap) {
    return retained(file, Payloads.JSON, heap);
  }

  /** Like {@link #json}, but a file that does not exist has the value null. */
  public static ParsedJsonValue jsonOrNull(
      SourceFolder folder, String name, ImportMemoryTracker heap) {
    return folder
        .find(name)
        .map(file -> json(file, heap))
        .orElseGet(() -> new ParsedJsonValue(folder.pathOf(name), "", null));
  }

  /**
   * Parses the first value of a file. The result's memory stays reserved until {@code heap} is
   * closed.
   */
  public static ParsedJsonValue retained(
      SourceFile file, JsonFactory format, ImportMemoryTracker heap) {
    var parser = new Parser(file, heap);
    var tree = parser.parse(format);
    heap.retain(parser.heapBytes);
    return tree;
  }

  /**
   * Parses the first value of a file. The caller must not retain the result, because its memory
   * reservation is reused for the next value.
   */
  public static ParsedJsonValue borrowed(
      SourceFile file, JsonFactory format, ImportMemoryTracker heap) {
    return new Parser(file, heap).parse(format);
  }

  public boolean isNull() {
    return value == null;
  }

  /**
   * Returns a member of this object. The result wraps null if the member is absent or this value is
   * null.
   */
  public ParsedJsonValue get(String member) {
    return new ParsedJsonValue(path, member, isNull() ? null : as(Map.class).get(member));
  }

  /** Returns the members of an object, or none for null. */
  public Map<String, ParsedJsonValue> members() {
    var members = new LinkedHashMap<String, ParsedJsonValue>();
    toMap().forEach((key, member) -> members.put(key, new ParsedJsonValue(path, key, member)));
    return members;
  }

  /** Returns a modifiable copy of an object, which is empty for null. */
  public Map<String, @Nullable Object> toMap() {
    var copy = new LinkedHashMap<String, @Nullable Object>();
    if (!isNull()) {
      Map<?, ?> members = as(Map.class);
      members.forEach((key, member) -> copy.put((String) key, member));
    }
    return copy;
  }

  public List<ParsedJsonValue> elements() {
    List<?> elements = as(List.class);
    return elements.stream().map(element -> new ParsedJsonValue(path, name, element)).toList();
  }

  public String text() {
    return as(String.class);
  }

  public String textOr(String fallback) {
    return isNull() ? fallback : text();
  }

  /** Returns an integer within inclusive bounds. */
  public long integer(long min, long max) {
    long number = as(Long.class);
    if (number < min || number > max) {
      throw invalid();
    }
    return number;
  }

  /** Returns the bits of an unsigned 64-bit integer. */
  public long unsigned() {
    return value instanceof BigInteger large ? large.longValue() : integer(0, Long.MAX_VALUE);
  }

  /** Reads a point id: an integer, or a UUID given as text or as 16 bytes. */
  public PointId pointId() {
    return switch (value) {
      case String text -> PointId.parseUuid(text).orElseThrow(this::invalid);
      case byte[] bytes when bytes.length == 2 * Long.BYTES -> {
        var buffer = ByteBuffer.wrap(bytes);
        yield new PointId.Uuid(buffer.getLong(), buffer.getLong());
      }
      case null, default -> PointId.num(unsigned());
    };
  }

  public JsonPath jsonPath() {
    return JsonPath.parse(text()).orElseThrow(this::invalid);
  }

  public <T> T as(Class<T> type) {
    if (value == null || !type.isInstance(value)) {
      throw invalid();
    }
    return type.cast(value);
  }

  public UnreadableQdrantDataException invalid() {
    var subject = name.isEmpty() ? "a value" : "`" + name + "`";
    return UnreadableQdrantDataException.damaged(
        path, subject + (isNull() ? " is missing" : " is invalid"));
  }

  private static final class Parser {
    private final SourceFile file;
    private final ImportMemoryTracker heap;
    private long heapBytes;

    Parser(SourceFile file, ImportMemoryTracker heap) {
      this.file = file;
      this.heap = heap;
    }

    ParsedJsonValue parse(JsonFactory format) {
      charge(HEAP_BYTES_PER_BYTE * Math.min(file.size(), Integer.MAX_VALUE));
      try (var parser = format.createParser(file.stream())) {
        parser.nextToken();
        return new ParsedJsonValue(file.path(), "", read(parser));
      } catch (IOException _) {
        throw file.damaged("it is not valid " + format.getFormatName());
      }
    }

    /**
     * Reads the parser's current value recursively. The parser's nesting limit bounds the depth.
     */
    private @Nullable Object read(JsonParser parser) throws IOException {
      var token = parser.currentToken();
      charge(token != null && token.isNumeric() ? HEAP_BYTES_PER_NUMBER : HEAP_BYTES_PER_OTHER);
      return switch (token) {
        case START_ARRAY -> {
          var elements = new ArrayList<@Nullable Object>();
          while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(read(parser));
          }
          yield elements;
        }
        case START_OBJECT -> {
          var members = new LinkedHashMap<String, @Nullable Object>();
          while (parser.nextToken() == JsonToken.FIELD_NAME) {
            charge(HEAP_BYTES_PER_OTHER);
            var key = parser.currentName();
            parser.nextToken();
            members.put(key, read(parser));
          }
          yield members;
        }
        case VALUE_EMBEDDED_OBJECT -> parser.getBinaryValue();
        case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
        case null, default -> Payloads.valueFromJson(parser);
      };
    }

    private void charge(long bytes) {
      heapBytes += bytes;
      heap.borrow(file.path(), heapBytes);
    }
  }
}
