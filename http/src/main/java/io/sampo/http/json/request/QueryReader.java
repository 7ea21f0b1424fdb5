package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.each;
import static io.sampo.http.json.JsonValueConverters.oneOrMore;
import static io.sampo.http.json.JsonValueConverters.union;
import static java.util.Objects.requireNonNullElse;

import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.LookupLocation;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.schema.VectorsConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads requests of the universal query API. */
public final class QueryReader {

  private static final String NO_ORDER =
      "Expected a string, or an object with a key, direction and/or start_from";

  private QueryReader() {}

  public static QueryRequest query(Json json, FieldValidationContext at) {
    return request(JsonObjectAccessor.of(json, "QueryRequest"), at.member("internal"));
  }

  public static QueryBatchRequest batch(Json json, FieldValidationContext at) {
    var queries = searches(json, at, QueryReader::query);
    var onError =
        JsonObjectAccessor.of(json, "Batch").optional("on_error", QueryBatchRequest.OnError.class);
    return onError == null
        ? new QueryBatchRequest(queries)
        : new QueryBatchRequest(queries, onError);
  }

  /** Reads a batch, which lists its requests in the member "searches". */
  public static <T> List<T> searches(
      Json json, FieldValidationContext at, JsonValueConverters.Validating<T> search) {
    return JsonObjectAccessor.of(json, "Batch").required("searches", at, each(search));
  }

  static QueryRequest request(JsonObjectAccessor fields, FieldValidationContext at) {
    return new QueryRequest(
        prefetches(fields, at),
        fields.optional("query", at, QueryClauseReader::read),
        using(fields),
        filter(fields, at),
        params(fields, at),
        fields.optional("score_threshold", JsonValueConverters::f32),
        limit(fields, at),
        offset(fields),
        PayloadVectorSelectorReader.payload(fields, PayloadSelector.NONE),
        PayloadVectorSelectorReader.vectors(fields),
        fields.optional("lookup_from", QueryReader::lookup),
        shardKey(fields),
        Boolean.TRUE.equals(fields.optional("with_prefetch_scores", JsonValueConverters::bool)));
  }

  private static List<Prefetch> prefetches(JsonObjectAccessor fields, FieldValidationContext at) {
    return requireNonNullElse(
        fields.optional("prefetch", at, oneOrMore(QueryReader::prefetch)), List.of());
  }

  private static Prefetch prefetch(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Prefetch");
    return new Prefetch(
        prefetches(fields, at),
        fields.optional("query", at, QueryClauseReader::read),
        using(fields),
        filter(fields, at),
        params(fields, at),
        fields.optional("score_threshold", JsonValueConverters::f32),
        limit(fields, at),
        fields.optional("lookup_from", QueryReader::lookup));
  }

  static String using(JsonObjectAccessor fields) {
    return requireNonNullElse(
        fields.optional("using", JsonValueConverters::text), VectorsConfig.UNNAMED);
  }

  static int limit(JsonObjectAccessor fields, FieldValidationContext at) {
    var limit =
        fields.optional("limit", JsonValueConverters::smallCount, at, ValidationRule.atLeast(1));
    return requireNonNullElse(limit, RequestValidationLimits.DEFAULT_LIMIT);
  }

  static int offset(JsonObjectAccessor fields) {
    return requireNonNullElse(fields.optional("offset", JsonValueConverters::smallCount), 0);
  }

  static @Nullable Filter filter(JsonObjectAccessor fields, FieldValidationContext at) {
    return fields.optional("filter", at, FilterReader::filter);
  }

  static @Nullable ShardKeySelector shardKey(JsonObjectAccessor fields) {
    return fields.optional("shard_key", IdReader::shardKeys);
  }

  static LookupLocation lookup(Json json) {
    var fields = JsonObjectAccessor.of(json, "LookupLocation");
    return new LookupLocation(
        fields.required("collection", JsonValueConverters::text),
        fields.optional("vector", JsonValueConverters::text),
        shardKey(fields));
  }

  static SearchParams params(JsonObjectAccessor fields, FieldValidationContext at) {
    var params = fields.optional("params", at, QueryReader::params);
    return requireNonNullElse(params, SearchParams.DEFAULT);
  }

  private static SearchParams params(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "SearchParams");
    var params =
        new SearchParams(
            fields.optional("hnsw_ef", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
            fields.or("exact", JsonValueConverters::bool, false),
            fields.or("indexed_only", JsonValueConverters::bool, false),
            fields.optional("quantization", at, QueryReader::quantization),
            fields.optional("acorn", at, QueryReader::acorn),
            fields.optional("idf", at, QueryReader::idf),
            fields.optional(
                "max_sparse_dims", JsonValueConverters::count, at, ValidationRule.atLeast(1L)));
    if (params.exact() && params.maxSparseDims() != null) {
      at.member("max_sparse_dims").report(RequestValidationLimits.NOT_WITH_EXACT);
    }
    return params;
  }

  private static SearchParams.Quantization quantization(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "QuantizationSearchParams");
    return new SearchParams.Quantization(
        fields.or("ignore", JsonValueConverters::bool, false),
        fields.optional("rescore", JsonValueConverters::bool),
        fields.optional(
            "oversampling", JsonValueConverters::f64, at, RequestValidationLimits.OVERSAMPLING));
  }

  private static SearchParams.Acorn acorn(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "AcornSearchParams");
    return new SearchParams.Acorn(
        fields.or("enable", JsonValueConverters::bool, false),
        fields.optional(
            "max_selectivity", JsonValueConverters::f64, at, RequestValidationLimits.FRACTION));
  }

  /** Reads the filter that selects the IDF corpus; {@code "global"} selects all points. */
  private static Filter idf(Json json, FieldValidationContext at) {
    return union(
        "IdfParams",
        json,
        value -> {
          if (value instanceof Json.Text(var word) && word.equals("global")) {
            return Filter.ALL;
          }
          return JsonObjectAccessor.of(value, "IdfParams")
              .required("corpus", at, FilterReader::filter);
        });
  }

  /** Reads {@code order_by}: a path, or an object with a path, direction and start value. */
  static OrderBy orderBy(Json json) {
    return JsonValueConverters.variant(
        NO_ORDER,
        json,
        value -> {
          if (value instanceof Json.Text) {
            return new OrderBy(JsonValueConverters.path(value), OrderBy.Direction.ASC, null);
          }
          var fields = JsonObjectAccessor.of(value, "OrderBy");
          var direction = fields.optional("direction", OrderBy.Direction.class);
          return new OrderBy(
              fields.required("key", JsonValueConverters::path),
              requireNonNullElse(direction, OrderBy.Direction.ASC),
              fields.optional("start_from", QueryReader::orderValue));
        });
  }

  private static OrderValue orderValue(Json json) {
    if (json instanceof Json.Int(var value)) {
      return new OrderValue.Int(value);
    }
    return json instanceof Json.Text
        ? new OrderValue.Int(FieldConditionReader.datetime(json))
        : new OrderValue.Real(JsonValueConverters.f64(json));
  }
}
