package io.sampo.http.json;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.JsonValueConverters.Validating;
import io.sampo.storage.schema.KeySuggester;
import io.sampo.storage.schema.RecordFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the fields of a JSON object. It notes in the object which fields it reads, so
 * that {@link UnreadMembers} can judge the others.
 */
public final class JsonObjectAccessor {
  private final Json.Obj object;
  private final Map<String, Json> members;

  private JsonObjectAccessor(Json.Obj object, Map<String, Json> members) {
    this.object = object;
    this.members = members;
  }

  /** Returns an object's fields; {@code struct} names the expected type in error messages. */
  public static JsonObjectAccessor of(Json json, String struct) {
    if (json instanceof Json.Obj object) {
      return new JsonObjectAccessor(object, object.members());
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
    if (value != null && members.putIfAbsent(name, value) == null) {
      object.asked().add(old);
    }
    return this;
  }

  /** Returns a copy without the given fields. */
  public JsonObjectAccessor without(String... names) {
    var rest = new LinkedHashMap<>(members);
    List.of(names).forEach(rest::remove);
    return new JsonObjectAccessor(object, rest);
  }

  /** Reads a required field. */
  public <T> T required(String name, JsonValueConverters.Converter<T> reader) {
    var value = ask(name);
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
    var value = ask(name);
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

  /** Reads a required field, whose validation errors go below {@code at}. */
  public <T> T required(String name, FieldValidationContext at, Validating<T> reader) {
    return required(name, json -> reader.read(json, at.member(name)));
  }

  /** Reads a field that may be absent or null, whose validation errors go below {@code at}. */
  public <T> @Nullable T optional(String name, FieldValidationContext at, Validating<T> reader) {
    return optional(name, json -> reader.read(json, at.member(name)));
  }

  /** Reads a record of optional settings, and checks their bounds. */
  public <R> R settings(Class<R> record, FieldValidationContext at) {
    return settings(record, at, Map.of());
  }

  /** The same, with {@code irregular} readers for the components that are no plain fields. */
  public <R> R settings(
      Class<R> record,
      FieldValidationContext at,
      Map<String, Supplier<@Nullable Object>> irregular) {
    return RecordFields.create(
        record,
        field -> {
          var reader = irregular.get(field.name());
          var value =
              reader != null
                  ? reader.get()
                  : optional(field.name(), json -> JsonValueConverters.plain(json, field.type()));
          at.checkBounds(field, value);
          return value;
        });
  }

  /** Returns the first of the names that is present, or else the last one. */
  public String firstOf(List<String> names) {
    for (var name : names) {
      if (has(name)) {
        return name;
      }
    }
    return names.getLast();
  }

  /** Reads a field that may be absent, but must not be {@code null}. */
  public <T> T or(String name, JsonValueConverters.Converter<T> reader, T fallback) {
    var value = ask(name);
    return value == null ? fallback : read(name, value, reader);
  }

  /** Reads an optional object field with arbitrary values. */
  public @Nullable Map<String, @Nullable Object> values(String name) {
    return optional(name, JsonValueConverters::values);
  }

  /** Throws if the object repeats a field, or has any other than the given ones. */
  public JsonObjectAccessor only(String... names) {
    return only(List.of(names));
  }

  public JsonObjectAccessor only(List<String> names) {
    return restrict(names, false);
  }

  /** Like {@link #only}, but accepts unknown fields that are {@code null}, as clients send them. */
  public JsonObjectAccessor onlySet(String... names) {
    return onlySet(List.of(names));
  }

  public JsonObjectAccessor onlySet(List<String> names) {
    return restrict(names, true);
  }

  /** Returns those of the names whose fields are present and not {@code null}. */
  public List<String> present(List<String> names) {
    var present = new ArrayList<String>(1);
    members.forEach((name, value) -> {
      if (!value.isNull() && names.contains(name)) {
        present.add(name);
      }
    });
    return present;
  }

  /** Returns the one alternative that is {@link #present}, or an empty name. Throws for several. */
  public String oneOf(List<String> names) {
    var present = present(names);
    if (present.size() > 1) {
      throw JsonFormatException.definite(RequestValidationLimits.conflict(present));
    }
    return present.isEmpty() ? "" : present.getFirst();
  }

  private JsonObjectAccessor restrict(List<String> names, boolean acceptsNull) {
    members.forEach((name, value) -> {
      if (!names.contains(name) && !(acceptsNull && value.isNull())) {
        throw JsonFormatException.definite(
            "unknown field `%s`, expected one of `%s`%s"
                .formatted(
                    name,
                    String.join("`, `", names),
                    KeySuggester.nearest(name, names)
                        .map(likely -> "; did you mean `" + likely + "`?")
                        .orElse("")));
      }
    });
    if (!object.repeated().isEmpty()) {
      throw JsonFormatException.duplicate(object.repeated().getFirst());
    }
    return this;
  }

  private @Nullable Json ask(String name) {
    object.asked().add(name);
    return members.get(name);
  }

  private static <T> T read(String name, Json value, JsonValueConverters.Converter<T> reader) {
    try {
      return reader.read(value);
    } catch (JsonFormatException e) {
      throw e.inMember(name);
    }
  }
}
