package io.sampo.http.json;

import io.sampo.storage.payload.Payloads;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A parsed JSON tree. Used for all request bodies except upserts, which are streamed. */
public sealed interface Json {
  record Null() implements Json {
    static final Null NULL = new Null();
  }

  record Bool(boolean value) implements Json {}

  /** An integer that fits a long. */
  record Int(long value) implements Json {}

  /** An integer above {@code Long.MAX_VALUE}; {@code bits} holds it as an unsigned long. */
  record UnsignedInt(long bits) implements Json {}

  /** Any other finite number. */
  record Real(double value) implements Json {}

  record Text(String value) implements Json {}

  record Arr(List<Json> elements) implements Json {}

  /**
   * An object. If a key is repeated, the last value wins.
   *
   * @param repeated the keys that occur more than once
   * @param asked the names, present or not, that a {@link JsonObjectAccessor} has read so far
   */
  record Obj(Map<String, Json> members, List<String> repeated, List<String> asked) implements Json {
    /** Creates an object that has not been read yet. */
    public Obj(Map<String, Json> members) {
      this(members, new ArrayList<>(), new ArrayList<>());
    }

    /** Adds a member of the input. */
    public void put(String name, Json value) {
      if (members.put(name, value) != null) {
        repeated.add(name);
      }
    }

    /** Converts the object to a map of plain Java values. */
    public Map<String, @Nullable Object> toMap() {
      var map = new LinkedHashMap<String, @Nullable Object>();
      members.forEach((name, value) -> map.put(name, value.toJava()));
      return map;
    }
  }

  /** Parses the remaining input as one value. */
  static Json parse(JsonReader reader) {
    var value = reader.value();
    reader.end();
    return value;
  }

  static Json readObject(JsonReader reader) {
    var object = new Obj(new LinkedHashMap<>());
    reader.beginObject();
    for (var name = reader.nextName(); name != null; name = reader.nextName()) {
      reader.charge(JsonHeapSizeEstimates.MEMBER);
      object.put(name, reader.value());
    }
    reader.charge(JsonHeapSizeEstimates.tokens(object.members));
    return object;
  }

  static Json readArray(JsonReader reader) {
    var elements = new ArrayList<Json>();
    reader.beginArray();
    while (reader.nextElement()) {
      elements.add(reader.value());
      reader.addFractions(elements);
    }
    return new Arr(elements);
  }

  /** Serializes the value as compact JSON. */
  default String text() {
    JsonValueWriter body = out -> Payloads.valueToJson(toJava(), out);
    return new String(body.toBytes(), StandardCharsets.UTF_8);
  }

  default boolean isNull() {
    return this instanceof Null;
  }

  /** Describes the value for an error message. */
  default String describe() {
    return switch (this) {
      case Null _ -> "null";
      case Bool(var value) -> "boolean `" + value + "`";
      case Int(var value) -> "integer `" + value + "`";
      case UnsignedInt(var bits) -> "integer `" + Long.toUnsignedString(bits) + "`";
      case Real(var value) -> "floating point `" + value + "`";
      case Text(var value) -> "string \"" + value + "\"";
      case Arr _ -> "sequence";
      case Obj _ -> "map";
    };
  }

  /** Returns a type mismatch error for this value. */
  default JsonFormatException typeMismatch(String expected) {
    return new JsonFormatException("invalid type: " + describe() + ", expected " + expected);
  }

  /** Converts the value to the plain Java types that payloads use. */
  default @Nullable Object toJava() {
    return switch (this) {
      case Null _ -> null;
      case Bool(var value) -> value;
      case Int(var value) -> value;
      case UnsignedInt(var bits) -> new BigInteger(Long.toUnsignedString(bits));
      case Real(var value) -> value;
      case Text(var value) -> value;
      case Arr(var elements) -> {
        var list = new ArrayList<@Nullable Object>(elements.size());
        elements.forEach(element -> list.add(element.toJava()));
        yield list;
      }
      case Obj object -> object.toMap();
    };
  }
}
