package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.union;
import static java.util.Objects.requireNonNullElse;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.Query.Strategy;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.schema.VectorsConfig;
import java.util.List;

/**
 * Reads the legacy search, recommend and discover requests as universal queries. Qdrant still
 * serves these endpoints but no longer documents them.
 */
public final class LegacySearchReader {
  private LegacySearchReader() {}

  public static QueryRequest search(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "SearchRequest");
    var place = at.member("search_request");
    var vector = vector(fields, place);
    return request(fields, place, new Query.Nearest(vector.input, null), vector.name);
  }

  public static QueryRequest recommend(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "RecommendRequest");
    var place = at.member("recommend_request");
    var query = recommendation(fields, place);
    return request(fields, place, query, QueryReader.using(fields));
  }

  /**
   * Reads the examples and strategy of a recommendation.
   *
   * @param place receives validation errors of the examples
   */
  static Query recommendation(JsonObjectAccessor fields, FieldValidationContext place) {
    var positive = QueryClauseReader.inputs(fields, "positive", place);
    var negative = QueryClauseReader.inputs(fields, "negative", place);
    var given = fields.optional("strategy", Strategy.class);
    var strategy = requireNonNullElse(given, Strategy.AVERAGE_VECTOR);
    return new Query.Recommend(positive, negative, strategy);
  }

  /** Reads a discovery request: a target, context pairs, or both. */
  public static QueryRequest discover(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "DiscoverRequest");
    var place = at.member("discover_request");
    var target = fields.optional("target", place, VectorReader::input);
    var pairs =
        requireNonNullElse(
            fields.optional("context", place, QueryClauseReader::context),
            List.<Query.ContextPair>of());
    var query = target == null ? new Query.Context(pairs) : new Query.Discover(target, pairs);
    return request(fields, place, query, QueryReader.using(fields));
  }

  private static QueryRequest request(
      JsonObjectAccessor fields, FieldValidationContext at, Query query, String using) {
    int limit = fields.alias("limit", "top").required("limit", JsonValueConverters::smallCount);
    at.check(limit, "limit", ValidationRule.atLeast(1));
    return request(fields, at, query, using, limit, QueryReader.offset(fields));
  }

  static QueryRequest request(
      JsonObjectAccessor fields,
      FieldValidationContext at,
      Query query,
      String using,
      int limit,
      int offset) {
    return new QueryRequest(
        List.of(),
        query,
        using,
        QueryReader.filter(fields, at),
        QueryReader.params(fields, at),
        fields.optional("score_threshold", JsonValueConverters::f32),
        limit,
        offset,
        PayloadVectorSelectorReader.payload(fields, PayloadSelector.NONE),
        PayloadVectorSelectorReader.vectors(fields),
        fields.optional("lookup_from", QueryReader::lookup),
        QueryReader.shardKey(fields),
        false);
  }

  static NamedVector vector(JsonObjectAccessor fields, FieldValidationContext at) {
    return fields.required("vector", at, LegacySearchReader::namedVector);
  }

  record NamedVector(String name, VectorInput input) {}

  private static NamedVector namedVector(Json json, FieldValidationContext at) {
    return union(
        "NamedVectorStruct",
        json,
        value -> {
          if (value instanceof Json.Arr) {
            return new NamedVector(VectorsConfig.UNNAMED, vector(value, at));
          }
          var fields = JsonObjectAccessor.of(value, "NamedVector");
          return new NamedVector(
              fields.required("name", JsonValueConverters::text),
              fields.required("vector", at, LegacySearchReader::vector));
        });
  }

  private static VectorInput vector(Json json, FieldValidationContext at) {
    return new VectorInput.Raw(
        json instanceof Json.Arr ? VectorReader.array(json, at) : VectorReader.sparse(json, at));
  }
}
