package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.each;
import static io.sampo.http.json.JsonValueConverters.oneOrMore;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

public final class FilterReader {
  private static final String NO_CONDITION =
      "Expected some form of condition, which can be a field condition (like {\"key\": ...,"
          + " \"match\": ... }), or some other: has_id, has_vector, is_empty, is_null, nested,"
          + " slice, or a filter";

  private static final List<String> CLAUSES = List.of("should", "min_should", "must", "must_not");

  /** The conditions that consist of one field. */
  private static final List<String> KINDS =
      List.of("is_empty", "is_null", "has_id", "has_vector", "slice", "nested");

  private static final List<String> CONDITION_FIELDS =
      Stream.of(List.of("key"), KINDS, CLAUSES).flatMap(List::stream).toList();

  private static final JsonValueConverters.Validating<List<Condition>> CONDITIONS =
      oneOrMore(FilterReader::condition);

  private FilterReader() {}

  /** Reads a filter. Unknown fields are an error at every level, because they would widen it. */
  public static Filter filter(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Filter").only(CLAUSES);
    return new Filter(
        fields.optional("should", at, CONDITIONS),
        fields.optional("must", at, CONDITIONS),
        fields.optional("must_not", at, CONDITIONS),
        fields.optional("min_should", at, FilterReader::minShould));
  }

  private static Filter.MinShould minShould(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "MinShould").onlySet("conditions", "min_count");
    var conditions = fields.required("conditions", at, each(FilterReader::condition));
    long minCount = fields.required("min_count", JsonValueConverters::count);
    at.check(minCount, "min_count", RequestValidationLimits.MIN_SHOULD_COUNT);
    return new Filter.MinShould(conditions, minCount);
  }

  /** Reads a condition. One field tells its type, such as "key", and without any it is a filter. */
  static Condition condition(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Condition");
    if (fields.optional("key", key -> key) != null) {
      return FieldConditionReader.read(fields, at);
    }
    var kind = fields.oneOf(KINDS);
    if (kind.isEmpty()) {
      fields.onlySet(CONDITION_FIELDS);
      return JsonValueConverters.variant(
          NO_CONDITION, json, value -> new Condition.Sub(filter(value, at)));
    }
    return JsonValueConverters.variant(
        NO_CONDITION, json, _ -> fields.onlySet(kind).required(kind, value -> of(kind, value, at)));
  }

  private static Condition of(String kind, Json json, FieldValidationContext at) {
    return switch (kind) {
      case "is_empty" -> new Condition.IsEmpty(key(json));
      case "is_null" -> new Condition.IsNull(key(json));
      case "has_id" -> new Condition.HasId(new LinkedHashSet<>(IdReader.list(json)));
      case "has_vector" -> new Condition.HasVector(JsonValueConverters.text(json));
      case "slice" -> slice(json, at);
      default -> nested(json, at.member("nested"));
    };
  }

  private static JsonPath key(Json json) {
    return JsonObjectAccessor.of(json, "PayloadField")
        .onlySet("key")
        .required("key", JsonValueConverters::path);
  }

  private static Condition slice(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Slice").onlySet("total", "index");
    long total = fields.required("total", JsonValueConverters::count);
    long index = fields.required("index", JsonValueConverters::count);
    if (total == 0) {
      throw new JsonFormatException("invalid value: integer `0`, expected a nonzero u64");
    }
    if (Long.compareUnsigned(index, total) >= 0) {
      at.member("__all__").reportCustom(RequestValidationLimits.SLICE_OUT_OF_RANGE);
    }
    return new Condition.Slice(total, index);
  }

  private static Condition nested(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Nested").onlySet("key", "filter");
    return new Condition.Nested(
        fields.required("key", JsonValueConverters::path),
        fields.required("filter", at, FilterReader::filter));
  }
}
