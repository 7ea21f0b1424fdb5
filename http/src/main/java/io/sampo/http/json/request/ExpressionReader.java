package io.sampo.http.json.request;

import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Expression.Function;
import io.sampo.storage.model.Expression.Kind;
import java.util.List;

/** Reads the expressions of a formula query. */
final class ExpressionReader {
  private ExpressionReader() {}

  static Expression read(Json json, FieldValidationContext at) {
    return switch (json) {
      case Json.Int _, Json.UnsignedInt _, Json.Real _ ->
          new Expression.Constant(JsonValueConverters.f32(json));
      case Json.Text(var name) -> new Expression.Variable(name);
      case Json.Obj _ -> keyed(JsonObjectAccessor.of(json, "Expression"), json, at);
      case Json.Null _, Json.Bool _, Json.Arr _ -> throw json.typeMismatch("an expression");
    };
  }

  private static Expression keyed(JsonObjectAccessor fields, Json json, FieldValidationContext at) {
    for (var function : Function.values()) {
      var name = ApiJson.nameOf(function);
      if (fields.has(name)) {
        return new Expression.Apply(function, fields.required(name, term -> read(term, at)));
      }
    }
    for (var kind : Kind.values()) {
      var name = ApiJson.nameOf(kind) + "_decay";
      if (fields.has(name)) {
        return fields.required(name, decay -> decay(kind, decay, at));
      }
    }
    if (fields.has("mult")) {
      return new Expression.Mult(terms(fields, "mult", at));
    }
    if (fields.has("sum")) {
      return new Expression.Sum(terms(fields, "sum", at));
    }
    if (fields.has("max")) {
      return new Expression.Max(terms(fields, "max", at));
    }
    if (fields.has("min")) {
      return new Expression.Min(terms(fields, "min", at));
    }
    if (fields.has("div")) {
      return fields.required("div", div -> div(div, at));
    }
    if (fields.has("pow")) {
      return fields.required("pow", pow -> pow(pow, at));
    }
    if (fields.has("geo_distance")) {
      return fields.required("geo_distance", ExpressionReader::distance);
    }
    if (fields.has("datetime")) {
      return new Expression.Datetime(fields.required("datetime", JsonValueConverters::text));
    }
    if (fields.has("datetime_key")) {
      return new Expression.DatetimeKey(fields.required("datetime_key", JsonValueConverters::path));
    }
    return new Expression.Test(FilterReader.condition(json, at));
  }

  private static List<Expression> terms(
      JsonObjectAccessor fields, String name, FieldValidationContext at) {
    return fields.required(name, list -> JsonValueConverters.list(list, term -> read(term, at)));
  }

  private static Expression div(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "DivParams");
    return new Expression.Div(
        fields.required("left", term -> read(term, at)),
        fields.required("right", term -> read(term, at)),
        fields.optional("by_zero_default", JsonValueConverters::f32));
  }

  private static Expression pow(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "PowParams");
    return new Expression.Pow(
        fields.required("base", term -> read(term, at)),
        fields.required("exponent", term -> read(term, at)));
  }

  private static Expression distance(Json json) {
    var fields = JsonObjectAccessor.of(json, "GeoDistanceParams");
    return new Expression.GeoDistance(
        fields.required(
            "origin", origin -> GeoReader.point(JsonObjectAccessor.of(origin, "GeoPoint"))),
        fields.required("to", JsonValueConverters::path));
  }

  private static Expression decay(Kind kind, Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "DecayParams");
    return new Expression.Decay(
        kind,
        fields.required("x", term -> read(term, at)),
        fields.optional("target", term -> read(term, at)),
        fields.optional("scale", JsonValueConverters::f32),
        fields.optional("midpoint", JsonValueConverters::f32));
  }
}
