package io.sampo.storage.formula;

import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.Datetimes;
import io.sampo.storage.payload.GeoPredicates;
import io.sampo.storage.payload.PathReader;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a formula's variables from the payload, falling back to the defaults. {@code null}
 * counts as missing, and so does a value that the field's payload index skips, since Qdrant reads
 * variables from the index. Any other value of the wrong type is an error, even with a default.
 */
final class VariableResolver {
  private static final double MICROS_PER_SECOND = 1e6;
  private static final int NOTHING = -1;
  private static final int SEVERAL = -2;
  private static final String NUMBER = "number";
  private static final String NO_NUMBER = "Value is not a number";

  private final byte[] defaults;

  VariableResolver(Payload defaults) {
    this.defaults = defaults.cbor();
  }

  /** Decodes the CBOR value at offset {@code at}, or returns {@code null} for another type. */
  private interface ValueDecoder<T> {
    @Nullable T read(byte[] bytes, int at);
  }

  /** Extracts a variable's value from a point. */
  interface Value<T> {
    T of(FormulaInputs point);
  }

  /** Compiles a prefetch score variable. A point not in that prefetch gets the default, or 0. */
  CompiledExpression score(String name) {
    int stage = VariableNames.stage(name);
    var given = given(name, NUMBER, NO_NUMBER, VariableResolver::numberAt);
    double otherwise = given == null ? 0 : given;
    return point -> {
      float score = point.score(stage);
      return Float.isNaN(score) ? otherwise : score;
    };
  }

  CompiledExpression number(JsonPath path) {
    var value = value(path, NUMBER, NO_NUMBER, VariableResolver::numberAt);
    return value::of;
  }

  /** Compiles a datetime variable, evaluated as epoch seconds. */
  CompiledExpression moment(JsonPath path) {
    var value = value(path, "datetime", "Value is not a datetime", VariableResolver::momentAt);
    return value::of;
  }

  Value<GeoPoint> place(JsonPath path) {
    return value(path, "geo point", "Value is not a geo point", VariableResolver::placeAt);
  }

  private <T> Value<T> value(JsonPath path, String type, String otherType, ValueDecoder<T> form) {
    var reader = new PathReader(path);
    var name = path.text();
    var given = given(name, type, otherType, form);
    return point -> {
      var payload = point.payload();
      var index = point.indexType(path);
      int at = only(reader, payload, value -> isIndexed(index, payload, value));
      if (at == SEVERAL) {
        throw FormulaErrors.noValue(type, name, otherType);
      }
      if (at == NOTHING) {
        if (given == null) {
          throw FormulaErrors.noValue(type, name, "No value found in a payload nor defaults");
        }
        return given;
      }
      var found = form.read(payload, at);
      if (found == null) {
        throw FormulaErrors.noValue(type, name, otherType);
      }
      return found;
    };
  }

  private <T> @Nullable T given(String name, String type, String otherType, ValueDecoder<T> form) {
    int at =
        new PathReader(new JsonPath(name, List.of(new JsonPath.Step.Key(name)))).first(defaults, 0);
    if (at < 0) {
      return null;
    }
    var value = form.read(defaults, at);
    if (value == null) {
      throw FormulaErrors.noValue(type, name, otherType);
    }
    return value;
  }

  /**
   * Returns the offset of the only non-null value or array element at the path that {@code counts}
   * accepts: -1 if there is none, -2 if there are several.
   */
  private static int only(PathReader reader, byte[] payload, IntPredicate counts) {
    int[] found = {NOTHING};
    reader.visit(
        payload,
        0,
        (bytes, at) -> {
          boolean isArray = Cbor.isArray(bytes, at);
          int element = isArray ? Cbor.content(bytes, at) : at;
          for (int left = isArray ? Cbor.count(bytes, at) : 1; left > 0; left--) {
            if (!Cbor.isNull(bytes, element) && counts.test(element)) {
              if (found[0] != NOTHING) {
                found[0] = SEVERAL;
                return true;
              }
              found[0] = element;
            }
            element = Cbor.skip(bytes, element);
          }
          return false;
        });
    return found[0];
  }

  /** Returns false if a numeric, datetime or geo index skips the value at offset {@code at}. */
  private static boolean isIndexed(@Nullable FieldType index, byte[] bytes, int at) {
    return switch (index) {
      case INTEGER -> Cbor.number(bytes, at) % 1 == 0;
      case FLOAT -> numberAt(bytes, at) != null;
      case DATETIME -> momentAt(bytes, at) != null;
      case GEO -> placeAt(bytes, at) != null;
      case KEYWORD, UUID, BOOL, TEXT -> true;
      case null -> true;
    };
  }

  private static @Nullable Double numberAt(byte[] bytes, int at) {
    double number = Cbor.number(bytes, at);
    return Double.isNaN(number) ? null : number;
  }

  private static @Nullable Double momentAt(byte[] bytes, int at) {
    if (!Cbor.isString(bytes, at)) {
      return null;
    }
    var micros = Datetimes.parseMicros(Cbor.string(bytes, at));
    return micros.isPresent() ? micros.getAsLong() / MICROS_PER_SECOND : null;
  }

  private static @Nullable GeoPoint placeAt(byte[] bytes, int at) {
    var place = new GeoPoint[1];
    boolean isPlace =
        GeoPredicates.test(
            bytes,
            at,
            (lon, lat) -> {
              place[0] = new GeoPoint(lon, lat);
              return true;
            });
    return isPlace ? place[0] : null;
  }
}
