package io.sampo.http.json;

import io.sampo.cluster.collection.api.Rule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Typed access to the fields of a JSON object. Unknown fields are ignored by default. */
final class Fields {
  private final Map<String, Json> members;

  private Fields(Map<String, Json> members) {
    this.members = members;
  }

  /**
   * Returns the fields of an object.
   *
   * @param struct name of the expected type, for the error message
   */
  static Fields of(Json json, String struct) {
    if (json instanceof Json.Obj(var members)) {
      return new Fields(members);
    }
    throw json.not("struct " + struct);
  }

  /** Returns true if the field is present, even if its value is {@code null}. */
  boolean has(String name) {
    return members.containsKey(name);
  }

  /** Uses the field {@code old} if {@code name} is absent. */
  Fields alias(String name, String old) {
    var value = members.get(old);
    if (value != null) {
      members.putIfAbsent(name, value);
    }
    return this;
  }

  /** Returns a copy without the given fields. */
  Fields without(String... names) {
    var rest = new LinkedHashMap<>(members);
    List.of(names).forEach(rest::remove);
    return new Fields(rest);
  }

  /** Reads a required field. */
  <T> T required(String name, Read.As<T> reader) {
    var value = members.get(name);
    if (value == null) {
      throw new FormatException("missing field `" + name + "`");
    }
    return read(name, value, reader);
  }

  /** Reads a field that may be absent or {@code null}. */
  <T> @Nullable T optional(String name, Read.As<T> reader) {
    var value = members.get(name);
    return value == null || value.isNull() ? null : read(name, value, reader);
  }

  /** Reads and validates a field that may be absent or {@code null}. */
  <T> @Nullable T optional(String name, Read.As<T> reader, At at, Rule<T> rule) {
    return at.check(optional(name, reader), name, rule);
  }

  /** Reads a field that may be absent, but must not be {@code null}. */
  <T> T or(String name, Read.As<T> reader, T fallback) {
    var value = members.get(name);
    return value == null ? fallback : read(name, value, reader);
  }

  /** Reads an optional object field with arbitrary values. */
  @Nullable Map<String, @Nullable Object> values(String name) {
    var value = members.get(name);
    if (value == null || value.isNull()) {
      return null;
    }
    if (value instanceof Json.Obj object) {
      return object.toMap();
    }
    throw value.not("a map").inMember(name);
  }

  /** Throws if the object has any field other than the given ones. */
  Fields only(String... names) {
    for (var member : members.keySet()) {
      if (!List.of(names).contains(member)) {
        throw new FormatException(
            "unknown field `" + member + "`, expected one of `" + String.join("`, `", names) + "`");
      }
    }
    return this;
  }

  private static <T> T read(String name, Json value, Read.As<T> reader) {
    try {
      return reader.read(value);
    } catch (FormatException e) {
      throw e.inMember(name);
    }
  }
}
