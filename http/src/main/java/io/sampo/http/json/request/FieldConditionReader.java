package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.union;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.DatetimeRange;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Condition.Range;
import io.sampo.storage.model.Condition.ValuesCount;
import io.sampo.storage.payload.Datetimes;
import io.sampo.storage.payload.NumberRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads field conditions of a filter, such as match, range and geo conditions. */
final class FieldConditionReader {
  private static final List<String> BOUNDS = List.of("lt", "gt", "gte", "lte");
  private static final List<String> MATCHES =
      List.of("value", "any", "except", "text", "text_any", "phrase", "prefix", "substring");
  private static final List<String> CLAUSES =
      List.of(
          "match",
          "range",
          "geo_bounding_box",
          "geo_radius",
          "geo_polygon",
          "values_count",
          "is_empty",
          "is_null");
  private static final List<String> FIELDS =
      Stream.concat(Stream.of("key"), CLAUSES.stream()).toList();

  private FieldConditionReader() {}

  static Condition read(JsonObjectAccessor fields, FieldValidationContext at) {
    var key = fields.onlySet(FIELDS).required("key", JsonValueConverters::path);
    var range = fields.optional("range", FieldConditionReader::range);
    var condition =
        new Condition.Field(
            key,
            fields.optional("match", FieldConditionReader::match),
            range instanceof Range numbers ? numbers : null,
            range instanceof DatetimeRange moments ? moments : null,
            fields.optional("geo_bounding_box", GeoReader::box),
            fields.optional("geo_radius", GeoReader::radius),
            fields.optional("geo_polygon", GeoReader::polygon),
            fields.optional("values_count", FieldConditionReader::valuesCount),
            fields.optional("is_empty", JsonValueConverters::bool),
            fields.optional("is_null", JsonValueConverters::bool));
    var clauses = fields.present(CLAUSES);
    RequestValidationLimits.ignoredClause(clauses)
        .ifPresent(error -> {
          throw JsonFormatException.definite(error);
        });
    if (clauses.isEmpty()) {
      at.member("__all__").reportCustom(RequestValidationLimits.NO_FIELD_CONDITION);
    }
    return condition;
  }

  private static Match match(Json json) {
    return union(
        "MatchInterface",
        json,
        value -> {
          var fields = JsonObjectAccessor.of(value, "Match").onlySet(MATCHES);
          var kind = fields.oneOf(MATCHES);
          return fields.required(kind, given -> match(kind, given));
        });
  }

  private static Match match(String kind, Json json) {
    return switch (kind) {
      case "value" -> exactly(json);
      case "any" -> any(json);
      case "except" -> except(json);
      case "text" -> new Match.Text(JsonValueConverters.text(json));
      case "text_any" -> new Match.TextAny(JsonValueConverters.text(json));
      case "phrase" -> new Match.Phrase(JsonValueConverters.text(json));
      case "prefix" -> new Match.Prefix(JsonValueConverters.text(json));
      case "substring" -> new Match.Substring(JsonValueConverters.text(json));
      default -> throw json.typeMismatch("a match");
    };
  }

  private static Match exactly(Json json) {
    return switch (json) {
      case Json.Text(var text) -> new Match.Keyword(text);
      case Json.Int(var integer) -> new Match.Int(integer);
      case Json.Bool(var bool) -> new Match.Bool(bool);
      case Json.Null _, Json.UnsignedInt _, Json.Real _, Json.Arr _, Json.Obj _ ->
          throw json.typeMismatch("a string, an integer or a boolean");
    };
  }

  private static Match any(Json json) {
    return areIntegers(json)
        ? new Match.AnyInt(integers(json))
        : new Match.AnyKeyword(keywords(json));
  }

  private static Match except(Json json) {
    return areIntegers(json)
        ? new Match.ExceptInt(integers(json))
        : new Match.ExceptKeyword(keywords(json));
  }

  private static boolean areIntegers(Json json) {
    var elements = JsonValueConverters.array(json);
    return !elements.isEmpty() && elements.getFirst() instanceof Json.Int;
  }

  private static Set<Long> integers(Json json) {
    return new LinkedHashSet<>(JsonValueConverters.list(json, JsonValueConverters::i64));
  }

  private static Set<String> keywords(Json json) {
    return new LinkedHashSet<>(JsonValueConverters.list(json, JsonValueConverters::text));
  }

  /** Reads a {@link Range}, or a {@link DatetimeRange} if any bound is a string. */
  private static Record range(Json json) {
    var fields = JsonObjectAccessor.of(json, "Range").onlySet(BOUNDS);
    Map<String, Json> members = JsonValueConverters.object(json);
    boolean moments = BOUNDS.stream().anyMatch(name -> members.get(name) instanceof Json.Text);
    return moments
        ? new DatetimeRange(
            fields.optional("lt", FieldConditionReader::datetime),
            fields.optional("gt", FieldConditionReader::datetime),
            fields.optional("gte", FieldConditionReader::datetime),
            fields.optional("lte", FieldConditionReader::datetime))
        : union(
            "RangeInterface",
            json,
            _ ->
                NumberRange.exactly(
                    fields.optional("lt", FieldConditionReader::number),
                    fields.optional("gt", FieldConditionReader::number),
                    fields.optional("gte", FieldConditionReader::number),
                    fields.optional("lte", FieldConditionReader::number)));
  }

  /** Reads a number without rounding an integer. */
  private static Number number(Json json) {
    if (json.toJava() instanceof Number number) {
      return number;
    }
    throw json.typeMismatch("f64");
  }

  /** Reads a datetime as microseconds since the Unix epoch. */
  static long datetime(Json json) {
    var text = JsonValueConverters.text(json);
    return Datetimes.parseMicros(text)
        .orElseThrow(() ->
            new JsonFormatException(
                "'"
                    + text
                    + "' does not match accepted datetime format (RFC3339). Example:"
                    + " 2014-01-01T00:00:00Z"));
  }

  private static ValuesCount valuesCount(Json json) {
    var fields = JsonObjectAccessor.of(json, "ValuesCount").onlySet(BOUNDS);
    return new ValuesCount(
        bound(fields, "lt"), bound(fields, "gt"), bound(fields, "gte"), bound(fields, "lte"));
  }

  private static @Nullable Long bound(JsonObjectAccessor fields, String name) {
    return fields.optional(name, JsonValueConverters::count);
  }
}
