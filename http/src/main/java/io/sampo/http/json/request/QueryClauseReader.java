package io.sampo.http.json.request;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.Query.ContextPair;
import io.sampo.cluster.api.points.Query.Feedback;
import io.sampo.cluster.api.points.Query.Fusion;
import io.sampo.cluster.api.points.Query.Mmr;
import io.sampo.cluster.api.points.Query.Strategy;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a request's {@code query}: a vector, a point id, or an object naming the query type. */
final class QueryClauseReader {
  private static final String NO_QUERY = "Expected some form of vector, id, or a type of query";

  private enum Sampling {
    RANDOM
  }

  private QueryClauseReader() {}

  static Query read(Json json, FieldValidationContext at) {
    return JsonValueConverters.variant(
        NO_QUERY,
        json,
        value ->
            value instanceof Json.Obj object && !isVector(object.members())
                ? keyed(JsonObjectAccessor.of(value, "Query"), at)
                : new Query.Nearest(VectorReader.input(value, at), null));
  }

  /** Returns true if the object is a sparse vector or an inference object. */
  private static boolean isVector(Map<String, Json> members) {
    return members.containsKey("indices") || members.containsKey("model");
  }

  private static Query keyed(JsonObjectAccessor fields, FieldValidationContext at) {
    if (fields.has("nearest")) {
      VectorInput input =
          fields.required("nearest", n -> VectorReader.input(n, at.member("nearest")));
      return new Query.Nearest(input, fields.optional("mmr", mmr -> mmr(mmr, at.member("mmr"))));
    }
    if (fields.has("recommend")) {
      return fields.required("recommend", r -> recommend(r, at.member("recommend")));
    }
    if (fields.has("discover")) {
      return fields.required("discover", d -> discover(d, at.member("discover")));
    }
    if (fields.has("context")) {
      return new Query.Context(fields.required("context", c -> context(c, at.member("context"))));
    }
    if (fields.has("order_by")) {
      return new Query.Ordered(fields.required("order_by", QueryReader::orderBy));
    }
    if (fields.has("fusion")) {
      return new Query.Fuse(fields.required("fusion", Fusion.class));
    }
    if (fields.has("rrf")) {
      return fields.required("rrf", rrf -> rrf(rrf, at.member("rrf")));
    }
    if (fields.has("dbsf")) {
      return fields.required(
          "dbsf", dbsf -> new Query.Dbsf(weights(JsonObjectAccessor.of(dbsf, "Dbsf"))));
    }
    if (fields.has("formula")) {
      var expression =
          fields.required(
              "formula", formula -> ExpressionReader.read(formula, at.member("formula")));
      var defaults = fields.values("defaults");
      return new Query.Formula(expression, Objects.requireNonNullElse(defaults, Map.of()));
    }
    if (fields.has("text")) {
      return fields.required("text", text -> text(text, at.member("text")));
    }
    if (fields.has("sample")) {
      fields.required("sample", Sampling.class);
      return new Query.Sample();
    }
    return fields.required(
        "relevance_feedback", f -> relevanceFeedback(f, at.member("relevance_feedback")));
  }

  private static Query text(Json json, FieldValidationContext at) {
    if (json instanceof Json.Text(var text)) {
      return new Query.Text(text, null, null);
    }
    var fields = JsonObjectAccessor.of(json, "TextQuery");
    var bm25 =
        fields.optional(
            "scoring",
            scoring ->
                JsonObjectAccessor.of(scoring, "TextScoring")
                    .required("bm25", params -> JsonObjectAccessor.of(params, "Bm25Params")));
    var place = at.member("scoring").member("bm25");
    return new Query.Text(
        fields.required("query", JsonValueConverters::text),
        bm25 == null ? null : parameter(bm25, "k", place, ValidationRule.atLeast(0.0)),
        bm25 == null ? null : parameter(bm25, "b", place, RequestValidationLimits.FRACTION));
  }

  private static @Nullable Float parameter(
      JsonObjectAccessor fields,
      String name,
      FieldValidationContext at,
      ValidationRule<Double> rule) {
    var value = fields.optional(name, JsonValueConverters::f32);
    at.check(value == null ? null : value.doubleValue(), name, rule);
    return value;
  }

  private static Mmr mmr(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Mmr");
    var diversity = fields.optional("diversity", JsonValueConverters::f32);
    if (diversity != null) {
      at.check(diversity.doubleValue(), "diversity", RequestValidationLimits.FRACTION);
    }
    return new Mmr(
        diversity,
        fields.optional(
            "candidates_limit",
            JsonValueConverters::count,
            at,
            RequestValidationLimits.MMR_CANDIDATES));
  }

  private static Query recommend(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "RecommendInput");
    var positive = inputs(fields, "positive", at);
    var negative = inputs(fields, "negative", at);
    var strategy = fields.optional("strategy", Strategy.class);
    if (positive.isEmpty() && negative.isEmpty()) {
      at.member("positives, negatives")
          .reportCustom("At least one positive or negative vector/id must be provided");
    }
    return new Query.Recommend(
        positive, negative, Objects.requireNonNullElse(strategy, Strategy.AVERAGE_VECTOR));
  }

  static List<VectorInput> inputs(
      JsonObjectAccessor fields, String name, FieldValidationContext at) {
    var place = at.member(name);
    List<VectorInput> inputs =
        fields.optional(
            name,
            list ->
                JsonValueConverters.list(
                    list, (json, i) -> VectorReader.input(json, place.element(i))));
    return Objects.requireNonNullElse(inputs, List.of());
  }

  /** Reads a discovery query. Its {@code context} field is required but may be {@code null}. */
  private static Query discover(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "DiscoverInput");
    VectorInput target =
        fields.required("target", input -> VectorReader.input(input, at.member("target")));
    return new Query.Discover(
        target, fields.required("context", pairs -> context(pairs, at.member("context"))));
  }

  /** Reads a list of context pairs, a single pair, or {@code null} for none. */
  static List<ContextPair> context(Json json, FieldValidationContext at) {
    return json.isNull()
        ? List.of()
        : JsonValueConverters.oneOrMore(json, (pair, i) -> pair(pair, at.element(i)));
  }

  private static ContextPair pair(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "ContextPair");
    return new ContextPair(
        fields.required("positive", input -> VectorReader.input(input, at.member("positive"))),
        fields.required("negative", input -> VectorReader.input(input, at.member("negative"))));
  }

  private static Query rrf(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Rrf");
    return new Query.Rrf(
        fields.optional("k", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        weights(fields));
  }

  private static @Nullable List<Float> weights(JsonObjectAccessor fields) {
    return fields.optional(
        "weights", list -> JsonValueConverters.list(list, JsonValueConverters::f32));
  }

  private static Query relevanceFeedback(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "RelevanceFeedbackInput");
    VectorInput target =
        fields.required("target", input -> VectorReader.input(input, at.member("target")));
    var place = at.member("feedback");
    List<Feedback> feedback =
        fields.required(
            "feedback",
            list -> JsonValueConverters.list(list, (item, i) -> feedback(item, place.element(i))));
    if (feedback.isEmpty()) {
      at.member("__all__").report(RequestValidationLimits.NO_FEEDBACK);
    }
    var naive =
        fields.required(
            "strategy",
            s ->
                JsonObjectAccessor.of(s, "Strategy")
                    .required("naive", n -> JsonObjectAccessor.of(n, "Naive")));
    double b = naive.required("b", JsonValueConverters::f64);
    at.member("strategy").member("naive").check(b, "b", ValidationRule.atLeast(0.0));
    return new Query.RelevanceFeedback(
        target,
        feedback,
        naive.required("a", JsonValueConverters::f64),
        b,
        naive.required("c", JsonValueConverters::f64));
  }

  private static Feedback feedback(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "FeedbackItem");
    return new Feedback(
        fields.required("example", input -> VectorReader.input(input, at.member("example"))),
        fields.required("score", JsonValueConverters::f32));
  }
}
