package io.sampo.http.json;

import io.sampo.storage.memory.MemoryMeter;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.payload.Utf8;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A pull reader of one JSON text in UTF-8 (RFC 8259, nothing more lenient). The caller asks for
 * what it expects and must consume every value it is led to; nothing is built that is not asked
 * for, and floats go straight from bytes to primitives. What is built is charged to the memory
 * budget. Used by one thread.
 *
 * <p>Why not a library's parser: most of the bytes of an upload are digits of vectors, and a parser
 * that first finds tokens and then converts them costs twice as much (decision 0005).
 */
public final class JsonReader {
  /** Containers in each other, as in the reference. */
  private static final int MAX_DEPTH = 128;

  /** What a value is. */
  public enum Kind {
    OBJECT,
    ARRAY,
    STRING,
    NUMBER,
    BOOLEAN,
    NULL
  }

  /** The arrays that a shorter vector outgrows are too small to count. */
  private static final int LONG_VECTOR = 1 << 14;

  private final Cursor text;
  private final MemoryMeter memory;
  private final NumberReader numbers;
  private final TextReader strings;
  private int depth;

  /** Whether the innermost container has been entered and nothing of it been read. */
  private boolean fresh;

  /** Reads a whole body, also one that was saved as UTF-16 or with a byte-order mark. */
  public static JsonReader of(byte[] body) {
    return of(body, Reservation.UNLIMITED);
  }

  /** The same for a request; what {@code memory} holds beyond the body counts as prepaid. */
  public static JsonReader of(byte[] body, Reservation memory) {
    var meter = new MemoryMeter(memory, Math.max(0, memory.bytes() - body.length));
    if (!Utf8.isPlain(body)) {
      meter.charge(3L * body.length);
    }
    return new JsonReader(Utf8.of(body), meter);
  }

  private JsonReader(byte[] bytes, MemoryMeter memory) {
    this.text = new Cursor(bytes, 0, bytes.length);
    this.memory = memory;
    this.numbers = new NumberReader(text);
    this.strings = new TextReader(text, memory);
  }

  /** What the next value is; does not move. */
  public Kind peek() {
    text.skipSpace();
    if (text.isAtEnd()) {
      throw text.wrong("EOF while parsing a value");
    }
    byte c = text.bytes[text.at];
    return switch (c) {
      case '{' -> Kind.OBJECT;
      case '[' -> Kind.ARRAY;
      case '"' -> Kind.STRING;
      case 't', 'f' -> Kind.BOOLEAN;
      case 'n' -> Kind.NULL;
      default -> {
        if (NumberReader.isBegunBy(c)) {
          yield Kind.NUMBER;
        }
        throw text.wrong("expected value");
      }
    };
  }

  /** Enters the object that is next; go on with {@link #nextName}. */
  public void beginObject() {
    enter('{');
  }

  /** Moves to the next member and gives its name, or leaves the object with {@code null}. */
  public @Nullable String nextName() {
    if (!more('}')) {
      return null;
    }
    if (text.isAtEnd()) {
      throw text.wrong("EOF while parsing an object");
    }
    if (text.bytes[text.at] != '"') {
      throw text.wrong(text.bytes[text.at] == '}' ? "trailing comma" : "key must be a string");
    }
    var name = string();
    text.skipSpace();
    if (!text.isAt(':')) {
      throw text.wrong(text.isAtEnd() ? "EOF while parsing an object" : "expected `:`");
    }
    text.at++;
    return name;
  }

  /** Enters the array that is next; go on with {@link #nextElement}. */
  public void beginArray() {
    enter('[');
  }

  /** Moves to the next element, or leaves the array with {@code false}. */
  public boolean nextElement() {
    if (!more(']')) {
      return false;
    }
    if (text.isAt(']')) {
      throw text.wrong("trailing comma");
    }
    return true;
  }

  private void enter(char opening) {
    text.skipSpace();
    if (!text.isAt(opening)) {
      throw text.wrong(text.isAtEnd() ? "EOF while parsing a value" : "expected `" + opening + "`");
    }
    if (++depth > MAX_DEPTH) {
      throw text.wrong("recursion limit exceeded");
    }
    text.at++;
    fresh = true;
  }

  /** Whether the container goes on; steps over the comma, or over its end. */
  private boolean more(char closing) {
    text.skipSpace();
    if (text.isAtEnd()) {
      throw text.wrong(closing == '}' ? "EOF while parsing an object" : "EOF while parsing a list");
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
        throw text.wrong("expected `,` or `" + closing + "`");
      }
      text.at++;
      text.skipSpace();
    }
    return true;
  }

  /** Reads {@code true} or {@code false}. */
  public boolean bool() {
    if (peek() != Kind.BOOLEAN) {
      throw text.wrong("expected a boolean");
    }
    boolean value = text.bytes[text.at] == 't';
    word(value ? "true" : "false");
    return value;
  }

  /** Reads {@code null}. */
  public void nothing() {
    if (peek() != Kind.NULL) {
      throw text.wrong("expected null");
    }
    word("null");
  }

  private void word(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (text.isAtEnd()) {
        throw text.wrong("EOF while parsing a value");
      }
      if (text.bytes[text.at] != word.charAt(i)) {
        throw text.wrong("expected ident");
      }
      text.at++;
    }
  }

  /** Reads a string. */
  public String string() {
    text.skipSpace();
    if (!text.isAt('"')) {
      throw text.wrong("expected a string");
    }
    return strings.read();
  }

  /**
   * Reads a number as the nearest float; beyond the floats' range it is infinite.
   *
   * @throws FormatException where even a double cannot hold it
   */
  public float float32() {
    expectNumber();
    return numbers.float32();
  }

  /** Reads a number as an integer where it is written as one and fits, else as a double. */
  public Json number() {
    expectNumber();
    return numbers.number();
  }

  private void expectNumber() {
    if (peek() != Kind.NUMBER) {
      throw text.wrong("expected a number");
    }
  }

  /**
   * Reads the rest of an array of numbers, whose first element is next, and leaves it.
   *
   * @param expected how many there probably are
   */
  float[] floats(int expected) {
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
    memory.charge(JsonCost.NUMBER + (long) JsonCost.FLOAT * count);
    return count == values.length ? values : Arrays.copyOf(values, count);
  }

  /** Reads whatever is next, whole. */
  public Json value() {
    var kind = peek();
    memory.charge(
        switch (kind) {
          case OBJECT -> JsonCost.OBJECT;
          case ARRAY -> JsonCost.ARRAY;
          case NUMBER -> JsonCost.NUMBER;
          case STRING, BOOLEAN, NULL -> JsonCost.LITERAL;
        });
    return switch (kind) {
      case OBJECT -> Json.readObject(this);
      case ARRAY -> Json.readArray(this);
      case STRING -> new Json.Text(string());
      case NUMBER -> number();
      case BOOLEAN -> new Json.Bool(bool());
      case NULL -> {
        nothing();
        yield Json.Nothing.NULL;
      }
    };
  }

  /** Reads the next value for a compact form of it, which keeps a quarter of the tree's charge. */
  <T> T convert(Function<Json, T> conversion) {
    long before = memory.chargedBytes();
    var result = conversion.apply(value());
    memory.refund((memory.chargedBytes() - before) / 4 * 3);
    return result;
  }

  /** Accounts for what a caller builds of the text; see {@link JsonCost}. */
  void charge(long bytes) {
    memory.charge(bytes);
  }

  /** Steps over whatever is next, checking that it is well-formed. */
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
      case NULL -> nothing();
    }
  }

  /** A place to come back to: before a value that {@link #peek} has looked at. */
  record Mark(int at, int depth) {}

  Mark mark() {
    return new Mark(text.at, depth);
  }

  /** Goes back to before the value. */
  void reset(Mark mark) {
    text.at = mark.at;
    depth = mark.depth;
    fresh = false;
  }

  /** The bytes this reads from. */
  byte[] source() {
    return text.bytes;
  }

  /** Before which byte this ends. */
  int limit() {
    return text.end;
  }

  /** Goes on behind a value that somebody else has read, from where {@link #peek} had stopped. */
  void jumpTo(int position) {
    text.at = position;
  }

  /** Makes sure that nothing follows. */
  public void end() {
    text.skipSpace();
    if (!text.isAtEnd()) {
      throw text.wrong("trailing characters");
    }
  }
}
