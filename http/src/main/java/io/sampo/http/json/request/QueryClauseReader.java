package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.each;
import static io.sampo.http.json.JsonValueConverters.listOf;
import static io.sampo.http.json.JsonValueConverters.oneOrMore;
import static java.util.Objects.requireNonNullElse;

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
import org.jspecify.annotations.Nullable;

/** Reads a request's {@code query}: a vector, a point id, or an object naming the query type. */
final class QueryClauseReader {
  private static final String NO_QUERY = "Expected some form of vector, id, or a type of query";

  private static final List<String> TYPES =
      List.of(
          "nearest",
          "recommend",
          "discover",
          "context",
          "order_by",
          "fusion",
          "rrf",
          "dbsf",
          "formula",
          "text",
          "sample",
          "relevance_feedback");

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
    var type = fields.firstOf(TYPES);
    return switch (type) {
      case "nearest" ->
          new Query.Nearest(
              fields.required(type, at, VectorReader::input),
              fields.optional("mmr", at, QueryClauseReader::mmr));
      case "recommend" -> fields.required(type, at, QueryClauseReader::recommend);
      case "discover" -> fields.required(type, at, QueryClauseReader::discover);
      case "context" -> new Query.Context(fields.required(type, at, QueryClauseReader::context));
      case "order_by" -> new Query.Ordered(fields.required(type, QueryReader::orderBy));
      case "fusion" -> new Query.Fuse(fields.required(type, Fusion.class));
      case "rrf" -> fields.required(type, at, QueryClauseReader::rrf);
      case "dbsf" ->
          fields.required(
              type, dbsf -> new Query.Dbsf(weights(JsonObjectAccessor.of(dbsf, "Dbsf"))));
      case "formula" ->
          new Query.Formula(
              fields.required(type, at, ExpressionReader::read),
              requireNonNullElse(fields.values("defaults"), Map.of()));
      case "text" -> fields.required(type, at, QueryClauseReader::text);
      case "sample" -> {
        fields.required(type, Sampling.class);
        yield new Query.Sample();
      }
      default -> fields.required(type, at, QueryClauseReader::relevanceFeedback);
    };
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
    return new Mmr(
        parameter(fields, "diversity", at, RequestValidationLimits.FRACTION),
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
        positive, negative, requireNonNullElse(strategy, Strategy.AVERAGE_VECTOR));
  }

  static List<VectorInput> inputs(
      JsonObjectAccessor fields, String name, FieldValidationContext at) {
    return requireNonNullElse(fields.optional(name, at, each(VectorReader::input)), List.of());
  }

  /** Reads a discovery query. Its {@code context} field is required but may be {@code null}. */
  private static Query discover(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "DiscoverInput");
    var target = fields.required("target", at, VectorReader::input);
    return new Query.Discover(target, fields.required("context", at, QueryClauseReader::context));
  }

  /** Reads a list of context pairs, a single pair, or {@code null} for none. */
  static List<ContextPair> context(Json json, FieldValidationContext at) {
    return json.isNull() ? List.of() : oneOrMore(QueryClauseReader::pair).read(json, at);
  }

  private static ContextPair pair(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "ContextPair");
    return new ContextPair(
        fields.required("positive", at, VectorReader::input),
        fields.required("negative", at, VectorReader::input));
  }

  private static Query rrf(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Rrf");
    return new Query.Rrf(
        fields.optional("k", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        weights(fields));
  }

  private static @Nullable List<Float> weights(JsonObjectAccessor fields) {
    return fields.optional("weights", listOf(JsonValueConverters::f32));
  }

  private static Query relevanceFeedback(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "RelevanceFeedbackInput");
    var target = fields.required("target", at, VectorReader::input);
    var feedback = fields.required("feedback", at, each(QueryClauseReader::feedback));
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
        fields.required("example", at, VectorReader::input),
        fields.required("score", JsonValueConverters::f32));
  }
}
