package io.sampo.storage.formula;

import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.payload.Datetimes;
import io.sampo.storage.payload.GeoPredicates;
import io.sampo.storage.payload.PayloadPathEvaluator;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a formula's variables from the payload, falling back to the defaults. {@code null}
 * counts as missing, and so does a value that the field's payload index skips, since Qdrant reads
 * variables from the index. Any other value of the wrong type is an error, even with a default.
 */
final class VariableResolver {
  private static final double MICROS_PER_SECOND = 1e6;

  private static final String SCORE = "$score";
  private static final Pattern NUMBERED = Pattern.compile("\\$score\\[(\\d{1,9})]");
  private static final String NUMBER = "number";
  private static final String NO_NUMBER = "Value is not a number";

  private final byte[] defaults;

  VariableResolver(Payload defaults) {
    this.defaults = defaults.cbor();
  }

  /** Decodes the CBOR value at offset {@code at}, or returns {@code null} for another type. */
  private interface ValueDecoder {
    @Nullable Double read(byte[] bytes, int at);
  }

  /** Compiles a variable whose name is {@code $score}, {@code $score[i]} or a payload path. */
  CompiledExpression variable(String name) {
    return name.startsWith("$")
        ? score(name)
        : single(path(name), NUMBER, NO_NUMBER, VariableResolver::numberAt);
  }

  /** Returns the prefetch index that a score variable refers to. */
  private static int stage(String name) {
    if (name.equals(SCORE)) {
      return 0;
    }
    var numbered = NUMBERED.matcher(name);
    if (numbered.matches()) {
      return Integer.parseInt(numbered.group(1));
    }
    throw fault(
        name, name.startsWith(SCORE + "[") ? "Invalid reserved variable" : "Invalid reserved word");
  }

  private static JsonPath path(String name) {
    try {
      return JsonPath.of(name);
    } catch (IllegalArgumentException e) {
      throw fault(name, "Invalid payload variable");
    }
  }

  private static RuntimeException fault(String name, String what) {
    return FormulaErrors.invalid(
        "failed to parse variable ID %s: %s: %s".formatted(name, what, name));
  }

  /** Compiles a prefetch score variable. A point not in that prefetch gets the default, or 0. */
  private CompiledExpression score(String name) {
    int stage = stage(name);
    var given = given(name, NUMBER, NO_NUMBER, VariableResolver::numberAt);
    double otherwise = given == null ? 0 : given;
    return point -> {
      float score = point.score(stage);
      return Float.isNaN(score) ? otherwise : score;
    };
  }

  /** Compiles a datetime variable, evaluated as epoch seconds. */
  CompiledExpression moment(JsonPath path) {
    return single(path, "datetime", "Value is not a datetime", VariableResolver::momentAt);
  }

  /** Compiles the distance in meters to the nearest geo point at a path. */
  CompiledExpression distance(GeoPoint origin, JsonPath path) {
    return value(
        path,
        "geo point",
        "Value is not a geo point",
        (bytes, at) -> {
          var to = placeAt(bytes, at);
          return to == null
              ? null
              : GeoPredicates.metres(origin.lon(), origin.lat(), to.lon(), to.lat());
        },
        Math::min);
  }

  /** Compiles a single-valued payload variable. Evaluation fails if the path has several values. */
  private CompiledExpression single(
      JsonPath path, String type, String otherType, ValueDecoder decoder) {
    return value(
        path,
        type,
        otherType,
        decoder,
        (_, _) -> {
          throw FormulaErrors.noValue(type, path.text(), otherType);
        });
  }

  private CompiledExpression value(
      JsonPath path,
      String type,
      String otherType,
      ValueDecoder decoder,
      DoubleBinaryOperator combine) {
    var reader = new PayloadPathEvaluator(path);
    var name = path.text();
    var given = given(name, type, otherType, decoder);
    return point -> {
      var payload = point.payload();
      var index = point.indexType(path);
      double[] result = {Double.NaN};
      CborPredicate collect =
          (bytes, at) -> {
            if (!Cbor.isNull(bytes, at) && isIndexed(index, bytes, at)) {
              var found = decoder.read(bytes, at);
              if (found == null) {
                throw FormulaErrors.noValue(type, name, otherType);
              }
              result[0] = Double.isNaN(result[0]) ? found : combine.applyAsDouble(result[0], found);
            }
            return false;
          };
      reader.visit(payload, 0, (bytes, at) -> Cbor.isOrHas(bytes, at, collect));
      if (!Double.isNaN(result[0])) {
        return result[0];
      }
      if (given == null) {
        throw FormulaErrors.noValue(type, name, "No value found in a payload nor defaults");
      }
      return given;
    };
  }

  private @Nullable Double given(String name, String type, String otherType, ValueDecoder form) {
    int at =
        new PayloadPathEvaluator(new JsonPath(name, List.of(new JsonPath.Step.Key(name))))
            .first(defaults, 0);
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
   * Returns true if a payload index of this type accepts the CBOR value at offset {@code at}. Only
   * numeric, datetime and geo indexes are checked; the result is true for all others.
   */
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
