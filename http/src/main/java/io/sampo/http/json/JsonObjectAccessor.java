package io.sampo.http.json;

import io.sampo.cluster.api.validation.ValidationRule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Typed access to the fields of a JSON object. Unknown fields are ignored by default. */
public final class JsonObjectAccessor {
  private final Map<String, Json> members;

  private JsonObjectAccessor(Map<String, Json> members) {
    this.members = members;
  }

  /** Returns an object's fields; {@code struct} names the expected type in error messages. */
  public static JsonObjectAccessor of(Json json, String struct) {
    if (json instanceof Json.Obj(var members)) {
      return new JsonObjectAccessor(members);
    }
    throw json.typeMismatch("struct " + struct);
  }

  /** Returns true if the field is present, even if its value is {@code null}. */
  public boolean has(String name) {
    return members.containsKey(name);
  }

  /**
   * Accepts {@code old} as an alternative name for the field {@code name}, if the latter is absent.
   */
  public JsonObjectAccessor alias(String name, String old) {
    var value = members.get(old);
    if (value != null) {
      members.putIfAbsent(name, value);
    }
    return this;
  }

  /** Returns a copy without the given fields. */
  public JsonObjectAccessor without(String... names) {
    var rest = new LinkedHashMap<>(members);
    List.of(names).forEach(rest::remove);
    return new JsonObjectAccessor(rest);
  }

  /** Reads a required field. */
  public <T> T required(String name, JsonValueConverters.Converter<T> reader) {
    var value = members.get(name);
    if (value == null) {
      throw new JsonFormatException("missing field `" + name + "`");
    }
    return read(name, value, reader);
  }

  /** Reads a required field that names an enum constant. */
  public <E extends Enum<E>> E required(String name, Class<E> words) {
    return required(name, word -> JsonValueConverters.enumValue(word, words));
  }

  /** Reads a field that names an enum constant, and may be absent or {@code null}. */
  public <E extends Enum<E>> @Nullable E optional(String name, Class<E> words) {
    return optional(name, word -> JsonValueConverters.enumValue(word, words));
  }

  /** Reads a field that may be absent or {@code null}. */
  public <T> @Nullable T optional(String name, JsonValueConverters.Converter<T> reader) {
    var value = members.get(name);
    return value == null || value.isNull() ? null : read(name, value, reader);
  }

  /** Reads a field that may be absent or null, and records rule violations under {@code at}. */
  public <T> @Nullable T optional(
      String name,
      JsonValueConverters.Converter<T> reader,
      FieldValidationContext at,
      ValidationRule<T> rule) {
    return at.check(optional(name, reader), name, rule);
  }

  /** Reads a field that may be absent, but must not be {@code null}. */
  public <T> T or(String name, JsonValueConverters.Converter<T> reader, T fallback) {
    var value = members.get(name);
    return value == null ? fallback : read(name, value, reader);
  }

  /** Reads an optional object field with arbitrary values. */
  public @Nullable Map<String, @Nullable Object> values(String name) {
    var value = members.get(name);
    if (value == null || value.isNull()) {
      return null;
    }
    if (value instanceof Json.Obj object) {
      return object.toMap();
    }
    throw value.typeMismatch("a map").inMember(name);
  }

  /** Throws if the object has any field other than the given ones. */
  public JsonObjectAccessor only(String... names) {
    for (var member : members.keySet()) {
      if (!List.of(names).contains(member)) {
        throw new JsonFormatException(
            "unknown field `" + member + "`, expected one of `" + String.join("`, `", names) + "`");
      }
    }
    return this;
  }

  private static <T> T read(String name, Json value, JsonValueConverters.Converter<T> reader) {
    try {
      return reader.read(value);
    } catch (JsonFormatException e) {
      throw e.inMember(name);
    }
  }
}
