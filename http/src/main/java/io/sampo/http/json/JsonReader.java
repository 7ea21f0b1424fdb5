package io.sampo.http.json;

import io.sampo.storage.memory.AllocationTracker;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.payload.Utf8;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A strict pull parser for one UTF-8 JSON text (RFC 8259). The caller must consume or skip every
 * value. The parser builds only what the caller requests, parses floats directly from bytes, and
 * charges its allocations to the memory budget. Not thread-safe.
 *
 * <p>Most bytes of an upsert are vector digits, and a library parser that tokenizes before it
 * converts needs twice the CPU (decision 0005).
 */
public final class JsonReader {
  /** Maximum nesting of arrays and objects, as in Qdrant. */
  private static final int MAX_DEPTH = 128;

  public enum Kind {
    OBJECT,
    ARRAY,
    STRING,
    NUMBER,
    BOOLEAN,
    NULL
  }

  /** Vector length at or above which growth of the float array is charged to the memory budget. */
  private static final int LONG_VECTOR = 1 << 14;

  private final JsonCursor text;
  private final AllocationTracker memory;
  private final NumberReader numbers;
  private final JsonStringReader strings;
  private int depth;

  /** True if the innermost array or object was entered and none of its values has been read. */
  private boolean fresh;

  /** Returns a reader for a body, which may be UTF-16 or start with a byte-order mark. */
  public static JsonReader of(byte[] body) {
    return of(body, Reservation.UNLIMITED);
  }

  /** Returns a reader that charges its allocations to the request's memory reservation. */
  public static JsonReader of(byte[] body, Reservation memory) {
    var meter = new AllocationTracker(memory, Math.max(0, memory.bytes() - body.length));
    if (!Utf8.isPlain(body)) {
      meter.charge(3L * body.length);
    }
    return new JsonReader(Utf8.of(body), meter);
  }

  private JsonReader(byte[] bytes, AllocationTracker memory) {
    this.text = new JsonCursor(bytes, 0, bytes.length);
    this.memory = memory;
    this.numbers = new NumberReader(text);
    this.strings = new JsonStringReader(text, memory);
  }

  /** Returns the type of the next value without consuming it. */
  public Kind peek() {
    text.skipSpace();
    if (text.isAtEnd()) {
      throw text.syntaxError("EOF while parsing a value");
    }
    byte c = text.bytes[text.at];
    return switch (c) {
      case '{' -> Kind.OBJECT;
      case '[' -> Kind.ARRAY;
      case '"' -> Kind.STRING;
      case 't', 'f' -> Kind.BOOLEAN;
      case 'n' -> Kind.NULL;
      default -> {
        if (NumberReader.startsNumber(c)) {
          yield Kind.NUMBER;
        }
        throw text.syntaxError("expected value");
      }
    };
  }

  /** Enters the next object. Iterate over it with {@link #nextName}. */
  public void beginObject() {
    enter('{');
  }

  /** Like {@link #beginObject}, but another value is a type error that names the struct. */
  public void beginStruct(String struct) {
    if (peek() != Kind.OBJECT) {
      throw value().typeMismatch("struct " + struct);
    }
    beginObject();
  }

  /** Returns the name of the next field, or leaves the object and returns {@code null}. */
  public @Nullable String nextName() {
    if (!more('}')) {
      return null;
    }
    if (text.isAtEnd()) {
      throw text.syntaxError("EOF while parsing an object");
    }
    if (text.bytes[text.at] != '"') {
      throw text.syntaxError(
          text.bytes[text.at] == '}' ? "trailing comma" : "key must be a string");
    }
    var name = string();
    text.skipSpace();
    if (!text.isAt(':')) {
      throw text.syntaxError(text.isAtEnd() ? "EOF while parsing an object" : "expected `:`");
    }
    text.at++;
    return name;
  }

  /** Enters the next array. Iterate over it with {@link #nextElement}. */
  public void beginArray() {
    enter('[');
  }

  /** Advances to the next element, or leaves the array and returns {@code false}. */
  public boolean nextElement() {
    if (!more(']')) {
      return false;
    }
    if (text.isAt(']')) {
      throw text.syntaxError("trailing comma");
    }
    return true;
  }

  private void enter(char opening) {
    text.skipSpace();
    if (!text.isAt(opening)) {
      throw text.syntaxError(
          text.isAtEnd() ? "EOF while parsing a value" : "expected `" + opening + "`");
    }
    if (++depth > MAX_DEPTH) {
      throw text.syntaxError("recursion limit exceeded (" + MAX_DEPTH + " levels)");
    }
    text.at++;
    fresh = true;
  }

  /** Consumes a comma and returns true, or consumes the closing bracket and returns false. */
  private boolean more(char closing) {
    text.skipSpace();
    if (text.isAtEnd()) {
      throw text.syntaxError(
          closing == '}' ? "EOF while parsing an object" : "EOF while parsing a list");
    }
    byte c = text.bytes[text.at];
    boolean first = fresh;
    fresh = false;
    if (c == closing) {
      text.at++;
      depth--;
      return false;
    }
    if (!first) {
      if (c != ',') {
        throw text.syntaxError("expected `,` or `" + closing + "`");
      }
      text.at++;
      text.skipSpace();
    }
    return true;
  }

  public boolean bool() {
    if (peek() != Kind.BOOLEAN) {
      throw text.syntaxError("expected a boolean");
    }
    boolean value = text.bytes[text.at] == 't';
    word(value ? "true" : "false");
    return value;
  }

  public void readNull() {
    if (peek() != Kind.NULL) {
      throw text.syntaxError("expected null");
    }
    word("null");
  }

  private void word(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (text.isAtEnd()) {
        throw text.syntaxError("EOF while parsing a value");
      }
      if (text.bytes[text.at] != word.charAt(i)) {
        throw text.syntaxError("expected ident");
      }
      text.at++;
    }
  }

  public String string() {
    text.skipSpace();
    if (!text.isAt('"')) {
      throw text.syntaxError("expected a string");
    }
    return strings.read();
  }

  /**
   * Reads a number as the nearest float, or as infinity if it is outside the float range.
   *
   * @throws JsonFormatException if it is also outside the double range
   */
  public float float32() {
    expectNumber();
    return numbers.float32();
  }

  /** Reads a number as an integer if it is written as one and fits, otherwise as a double. */
  public Json number() {
    expectNumber();
    return numbers.number();
  }

  private void expectNumber() {
    if (peek() != Kind.NUMBER) {
      throw text.syntaxError("expected a number");
    }
  }

  /**
   * Reads an array of numbers from its first element through its closing bracket.
   *
   * @param expected the expected length, used as the initial capacity
   */
  public float[] floats(int expected) {
    var values = new float[Math.max(expected, 1)];
    int count = 0;
    do {
      if (count == values.length) {
        memory.charge(count < LONG_VECTOR ? 0 : 2L * count * Float.BYTES);
        values = Arrays.copyOf(values, 2 * count);
      }
      text.skipSpace();
      float value = numbers.plainFloat();
      values[count++] = Float.isNaN(value) ? float32() : value;
    } while (text.skipToNumber() || nextElement());
    memory.charge(JsonHeapSizeEstimates.NUMBER + (long) JsonHeapSizeEstimates.FLOAT * count);
    return count == values.length ? values : Arrays.copyOf(values, count);
  }

  /** Fast path: reads further elements of an array for as long as they look like an embedding's. */
  void addFractions(List<Json> elements) {
    while (text.at + 2 < text.end && text.bytes[text.at] == ',') {
      int comma = text.at;
      text.at += text.bytes[comma + 1] == ' ' ? 2 : 1;
      double value = numbers.plainFraction();
      if (Double.isNaN(value)) {
        text.at = comma;
        return;
      }
      memory.charge(JsonHeapSizeEstimates.NUMBER);
      elements.add(new Json.Real(value));
    }
  }

  /** Reads the next value as a tree. */
  public Json value() {
    var kind = peek();
    memory.charge(
        switch (kind) {
          case OBJECT -> JsonHeapSizeEstimates.OBJECT;
          case ARRAY -> JsonHeapSizeEstimates.ARRAY;
          case NUMBER -> JsonHeapSizeEstimates.NUMBER;
          case STRING, BOOLEAN, NULL -> JsonHeapSizeEstimates.LITERAL;
        });
    return switch (kind) {
      case OBJECT -> Json.readObject(this);
      case ARRAY -> Json.readArray(this);
      case STRING -> new Json.Text(string());
      case NUMBER -> number();
      case BOOLEAN -> new Json.Bool(bool());
      case NULL -> {
        readNull();
        yield Json.Null.NULL;
      }
    };
  }

  /**
   * Parses the next value as a JSON tree and converts it. Only a quarter of the tree's memory stays
   * charged afterwards, as an estimate of the converted result's size.
   */
  public <T> T convert(Function<Json, T> conversion) {
    long before = memory.chargedBytes();
    var result = conversion.apply(value());
    memory.refund((memory.chargedBytes() - before) / 4 * 3);
    return result;
  }

  /** Charges bytes that the caller allocates for parsed values to the request's memory budget. */
  public void charge(long bytes) {
    memory.charge(bytes);
  }

  /** Skips the next value, checking that it is well-formed. */
  public void skip() {
    switch (peek()) {
      case OBJECT -> {
        beginObject();
        while (nextName() != null) {
          skip();
        }
      }
      case ARRAY -> {
        beginArray();
        while (nextElement()) {
          skip();
        }
      }
      case STRING -> string();
      case NUMBER -> numbers.skip();
      case BOOLEAN -> bool();
      case NULL -> readNull();
    }
  }

  /** A position to rewind to: the byte offset and nesting depth at the start of a value. */
  public record Mark(int at, int depth) {}

  public Mark mark() {
    return new Mark(text.at, depth);
  }

  /** Rewinds to the mark. */
  public void reset(Mark mark) {
    text.at = mark.at;
    depth = mark.depth;
    fresh = false;
  }

  /** Returns the input bytes. */
  public byte[] source() {
    return text.bytes;
  }

  /** Returns the end offset of the input, exclusive. */
  public int limit() {
    return text.end;
  }

  /**
   * Continues parsing at {@code position}. Call this after another parser has consumed the value
   * that {@link #peek} found.
   */
  public void jumpTo(int position) {
    text.at = position;
  }

  /** Throws if anything but whitespace remains. */
  public void end() {
    text.skipSpace();
    if (!text.isAtEnd()) {
      throw text.syntaxError("trailing characters");
    }
  }
}
