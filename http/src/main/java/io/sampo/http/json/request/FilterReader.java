package io.sampo.http.json.request;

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
import org.jspecify.annotations.Nullable;

public final class FilterReader {
  private static final String NO_CONDITION =
      "Expected some form of condition, which can be a field condition (like {\"key\": ...,"
          + " \"match\": ... }), or some other: has_id, has_vector, is_empty, is_null, nested,"
          + " slice, or a filter";

  private FilterReader() {}

  /** Reads a filter. Unlike in other objects, unknown fields are an error. */
  public static Filter filter(Json json, FieldValidationContext at) {
    var fields =
        JsonObjectAccessor.of(json, "Filter").only("should", "min_should", "must", "must_not");
    return new Filter(
        conditions(fields, "should", at),
        conditions(fields, "must", at),
        conditions(fields, "must_not", at),
        fields.optional("min_should", min -> minShould(min, at.member("min_should"))));
  }

  private static @Nullable List<Condition> conditions(
      JsonObjectAccessor fields, String name, FieldValidationContext at) {
    var place = at.member(name);
    return fields.optional(
        name,
        list ->
            JsonValueConverters.oneOrMore(list, (json, i) -> condition(json, place.element(i))));
  }

  private static Filter.MinShould minShould(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "MinShould");
    var place = at.member("conditions");
    List<Condition> conditions =
        fields.required(
            "conditions",
            list ->
                JsonValueConverters.list(
                    list, (element, i) -> condition(element, place.element(i))));
    long minCount = fields.required("min_count", JsonValueConverters::count);
    at.check(minCount, "min_count", RequestValidationLimits.MIN_SHOULD_COUNT);
    return new Filter.MinShould(conditions, minCount);
  }

  /**
   * Reads a condition. The condition types are tried in order, and the first type whose identifying
   * field (such as "key" or "is_empty") is present is used.
   */
  static Condition condition(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Condition");
    if (fields.has("key")) {
      return FieldConditionReader.read(fields, at);
    }
    return JsonValueConverters.variant(
        NO_CONDITION,
        json,
        value -> {
          if (fields.has("is_empty")) {
            return new Condition.IsEmpty(fields.required("is_empty", FilterReader::key));
          }
          if (fields.has("is_null")) {
            return new Condition.IsNull(fields.required("is_null", FilterReader::key));
          }
          if (fields.has("has_id")) {
            var ids =
                fields.required("has_id", list -> JsonValueConverters.list(list, IdReader::id));
            return new Condition.HasId(new LinkedHashSet<>(ids));
          }
          if (fields.has("has_vector")) {
            return new Condition.HasVector(
                fields.required("has_vector", JsonValueConverters::text));
          }
          if (fields.has("slice")) {
            return fields.required("slice", slice -> slice(slice, at));
          }
          if (fields.has("nested")) {
            return fields.required("nested", nested -> nested(nested, at.member("nested")));
          }
          return new Condition.Sub(filter(value, at));
        });
  }

  private static JsonPath key(Json json) {
    return JsonObjectAccessor.of(json, "PayloadField").required("key", PayloadPathParser::path);
  }

  private static Condition slice(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Slice");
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
    var fields = JsonObjectAccessor.of(json, "Nested");
    return new Condition.Nested(
        fields.required("key", PayloadPathParser::path),
        fields.required("filter", filter -> filter(filter, at.member("filter"))));
  }
}
