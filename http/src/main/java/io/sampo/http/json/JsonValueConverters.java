package io.sampo.http.json;

import io.sampo.cluster.api.json.ApiJson;
import io.sampo.storage.model.JsonPath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts JSON values to plain Java values. A wrong type throws {@link JsonFormatException}. */
public final class JsonValueConverters {
  private JsonValueConverters() {}

  /** Converts a JSON value, or throws {@link JsonFormatException}. */
  @FunctionalInterface
  public interface Converter<T> {
    T read(Json json);
  }

  /** A converter that also records validation errors at the value's place. */
  @FunctionalInterface
  public interface Validating<T> {
    T read(Json json, FieldValidationContext at);
  }

  /** Converts a value directly from the parser, without a tree. */
  @FunctionalInterface
  public interface StreamParser<T> {
    T read(JsonReader in, FieldValidationContext at);
  }

  /** Converts one element of a JSON array. */
  @FunctionalInterface
  public interface Element<T> {
    T read(Json json, int index);
  }

  public static boolean bool(Json json) {
    if (json instanceof Json.Bool(var value)) {
      return value;
    }
    throw json.typeMismatch("a boolean");
  }

  public static String text(Json json) {
    if (json instanceof Json.Text(var value)) {
      return value;
    }
    throw json.typeMismatch("a string");
  }

  /** Reads an unsigned integer, clamped to {@code Long.MAX_VALUE}. */
  public static long count(Json json) {
    long value = integer(json, "usize");
    if (value < 0) {
      throw outOfRange(json, "usize");
    }
    return value;
  }

  /** Like {@link #count}, but accepts a whole float. For fields that Qdrant does not have. */
  public static long wholeNumber(Json json) {
    return json instanceof Json.Real(var value) && value >= 0 && value == Math.rint(value)
        ? (long) value
        : count(json);
  }

  /** Reads an integer, clamped to {@code Long.MAX_VALUE}. */
  private static long integer(Json json, String expected) {
    if (json instanceof Json.Int(var value)) {
      return value;
    }
    if (json instanceof Json.UnsignedInt) {
      return Long.MAX_VALUE;
    }
    throw json.typeMismatch(expected);
  }

  /** Reads an unsigned integer, clamped to {@code Integer.MAX_VALUE}. */
  public static int smallCount(Json json) {
    return (int) Math.min(count(json), Integer.MAX_VALUE);
  }

  /** Reads an unsigned 32-bit integer, clamped to {@code Integer.MAX_VALUE}. */
  public static int u32(Json json) {
    long value = integer(json, "u32");
    if (value < 0 || value > 0xFFFF_FFFFL) {
      throw outOfRange(json, "u32");
    }
    return (int) Math.min(value, Integer.MAX_VALUE);
  }

  /** Reads a nonzero unsigned 32-bit integer. As in Qdrant, zero is a format error. */
  public static int nonZeroU32(Json json) {
    int value = u32(json);
    if (value == 0) {
      throw outOfRange(json, "a nonzero u32");
    }
    return value;
  }

  public static long i64(Json json) {
    if (json instanceof Json.UnsignedInt) {
      throw outOfRange(json, "i64");
    }
    return integer(json, "i64");
  }

  public static double f64(Json json) {
    return number(json, "f64");
  }

  public static float f32(Json json) {
    return (float) number(json, "f32");
  }

  private static double number(Json json, String expected) {
    return switch (json) {
      case Json.Int(var value) -> value;
      case Json.UnsignedInt(var bits) -> (bits >>> 1) * 2.0;
      case Json.Real(var value) -> value;
      case Json.Null _, Json.Bool _, Json.Text _, Json.Arr _, Json.Obj _ ->
          throw json.typeMismatch(expected);
    };
  }

  public static List<Json> array(Json json) {
    if (json instanceof Json.Arr(var elements)) {
      return elements;
    }
    throw json.typeMismatch("a sequence");
  }

  public static Map<String, Json> object(Json json) {
    if (json instanceof Json.Obj object) {
      return object.members();
    }
    throw json.typeMismatch("a map");
  }

  /** Reads an object with arbitrary values. */
  public static Map<String, @Nullable Object> values(Json json) {
    if (json instanceof Json.Obj object) {
      return object.toMap();
    }
    throw json.typeMismatch("a map");
  }

  public static <T> List<T> list(Json json, Converter<T> reader) {
    return list(json, (element, _) -> reader.read(element));
  }

  public static <T> List<T> list(Json json, Element<T> reader) {
    var elements = array(json);
    var list = new ArrayList<T>(elements.size());
    for (int i = 0; i < elements.size(); i++) {
      try {
        list.add(reader.read(elements.get(i), i));
      } catch (JsonFormatException e) {
        throw e.inElement(i);
      }
    }
    return list;
  }

  public static <T> Converter<List<T>> listOf(Converter<T> reader) {
    return json -> list(json, reader);
  }

  public static <T> Validating<List<T>> each(Validating<T> reader) {
    return (json, at) -> list(json, (element, i) -> reader.read(element, at.element(i)));
  }

  /** Reads an array, or a single object as a list of one element. */
  public static <T> Validating<List<T>> oneOrMore(Validating<T> reader) {
    return (json, at) -> {
      if (json instanceof Json.Obj) {
        return List.of(reader.read(json, at.element(0)));
      }
      if (json instanceof Json.Arr) {
        return each(reader).read(json, at);
      }
      throw json.typeMismatch("null, array or map");
    };
  }

  public static <T> Map<String, T> map(Json json, Converter<T> reader) {
    var map = new LinkedHashMap<String, T>();
    object(json)
        .forEach((name, value) ->
            map.put(name, JsonFormatException.readMember(name, () -> reader.read(value))));
    return map;
  }

  /** Reads an array of floats, which may be empty. */
  public static float[] floats(Json json) {
    var elements = array(json);
    var floats = new float[elements.size()];
    for (int i = 0; i < floats.length; i++) {
      floats[i] = f32(elements.get(i));
    }
    return floats;
  }

  /** Reads a setting by its Java type: a boolean, a count, a decimal number or an enum. */
  static Object plain(Json json, Class<?> type) {
    if (type.isEnum()) {
      return enumValue(json, type);
    } else if (type == Long.class) {
      return count(json);
    } else if (type == Double.class) {
      return f64(json);
    }
    return type == Float.class ? (Object) f32(json) : (Object) bool(json);
  }

  /** Reads an enum constant by its JSON name. */
  public static <E> E enumValue(Json json, Class<E> words) {
    var text = text(json);
    for (var enumValue : words.getEnumConstants()) {
      if (ApiJson.nameOf((Enum<?>) enumValue).equals(text)) {
        return enumValue;
      }
    }
    var expected =
        Arrays.stream(words.getEnumConstants())
            .map(constant -> "`" + ApiJson.nameOf((Enum<?>) constant) + "`")
            .collect(Collectors.joining(", "));
    throw new JsonFormatException("unknown variant `" + text + "`, expected one of " + expected);
  }

  /** Reads an untagged union, replacing a format error that is not definite with {@code text}. */
  public static <T> T variant(String text, Json json, Converter<T> reader) {
    try {
      return reader.read(json);
    } catch (JsonFormatException e) {
      throw e.isDefinite() ? e : new JsonFormatException(text);
    }
  }

  /** Reads the untagged union that Qdrant calls {@code name}. */
  public static <T> T union(String name, Json json, Converter<T> reader) {
    return variant(noVariantOf(name), json, reader);
  }

  /** Returns Qdrant's error message for a value that matches no variant of an untagged union. */
  public static String noVariantOf(String name) {
    return "data did not match any variant of untagged enum " + name;
  }

  private static JsonFormatException outOfRange(Json json, String expected) {
    return new JsonFormatException("invalid value: " + json.describe() + ", expected " + expected);
  }

  /** Reads the path of a payload field. */
  public static JsonPath path(Json json) {
    var text = text(json);
    return JsonPath.parse(text)
        .orElseThrow(() -> JsonFormatException.definite(JsonPath.describeInvalid(text)));
  }
}
