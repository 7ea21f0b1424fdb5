package io.sampo.storage.payload;

import io.sampo.storage.model.Payload;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the output of {@link CborWriter}. Check {@link #type}, then read the value with the
 * matching method or {@link #skip} it. Not thread-safe.
 */
public final class CborReader {
  /** The type of the value at the cursor. */
  public enum Type {
    NULL,
    BOOL,
    /** An integer in the signed 64-bit range. */
    INTEGER,
    /** An integer above the signed, but within the unsigned 64-bit range. */
    UNSIGNED,
    REAL,
    STRING,
    ARRAY,
    MAP
  }

  private final byte[] bytes;
  private int at;

  public CborReader(Payload payload) {
    this(payload.cbor(), 0);
  }

  public CborReader(byte[] bytes, int at) {
    this.bytes = bytes;
    this.at = at;
  }

  /** Returns an independent cursor at the same position. */
  public CborReader copy() {
    return new CborReader(bytes, at);
  }

  byte[] bytes() {
    return bytes;
  }

  int position() {
    return at;
  }

  public Type type() {
    return Cbor.type(bytes, at);
  }

  /** Enters an object and returns its size. Each member is a {@link #string} and a value. */
  public int beginMap() {
    return enter();
  }

  /** Enters an array and returns its size. */
  public int beginArray() {
    return enter();
  }

  public void readNull() {
    at++;
  }

  public boolean bool() {
    return Cbor.isTrue(bytes, at++);
  }

  /** Reads an {@link Type#INTEGER}, or the raw 64 bits of an {@link Type#UNSIGNED}. */
  public long integer() {
    long value = Cbor.integer(bytes, at);
    at = Cbor.content(bytes, at);
    return value;
  }

  public double real() {
    double value = Cbor.real(bytes, at);
    at += 9;
    return value;
  }

  /** Reads a string or a member name. */
  public String string() {
    int length = enter();
    var text = new String(bytes, at, length, StandardCharsets.UTF_8);
    at += length;
    return text;
  }

  /**
   * Reads a string's header and returns its length in UTF-8 bytes. The bytes start at {@link
   * #position}.
   */
  int beginString() {
    return enter();
  }

  void advance(int octets) {
    at += octets;
  }

  public void skip() {
    at = Cbor.skip(bytes, at);
  }

  /** Reads the value at the cursor as a boxed primitive, string, list, map or {@code null}. */
  public @Nullable Object value() {
    return switch (type()) {
      case NULL -> {
        readNull();
        yield null;
      }
      case BOOL -> bool();
      case INTEGER -> integer();
      case UNSIGNED -> new BigInteger(Long.toUnsignedString(integer()));
      case REAL -> real();
      case STRING -> string();
      case ARRAY -> {
        int count = beginArray();
        var list = new ArrayList<@Nullable Object>(count);
        for (int i = 0; i < count; i++) {
          list.add(value());
        }
        yield list;
      }
      case MAP -> map();
    };
  }

  Map<String, @Nullable Object> map() {
    int count = beginMap();
    var map = LinkedHashMap.<String, @Nullable Object>newLinkedHashMap(count);
    for (int i = 0; i < count; i++) {
      map.put(string(), value());
    }
    return map;
  }

  private int enter() {
    int count = Cbor.count(bytes, at);
    at = Cbor.content(bytes, at);
    return count;
  }
}
