package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.union;
import static java.util.Objects.requireNonNullElse;

import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.GroupRequest.WithLookup;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;

/** Reads aggregation requests: groups, facets and distance matrices. */
public final class AggregationRequestReader {

  private AggregationRequestReader() {}

  public static FacetRequest facet(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "FacetRequest");
    var place = at.member("facet_request");
    var key = fields.required("key", JsonValueConverters::path);
    int limit = QueryReader.limit(fields, place);
    var filter = QueryReader.filter(fields, place);
    fields.or("exact", JsonValueConverters::bool, false);
    return new FacetRequest(key, limit, filter, QueryReader.shardKey(fields));
  }

  /** Reads a grouped query. An offset in the request is ignored. */
  public static GroupRequest queryGroups(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "QueryGroupsRequest");
    var place = at.member("search_group_request");
    var query =
        QueryReader.request(fields.without("limit", "offset", "with_prefetch_scores"), place);
    return groups(fields, place.member("group_request"), false, query);
  }

  /** Reads a legacy grouped search, in which {@code limit} and {@code group_size} are required. */
  public static GroupRequest searchGroups(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "SearchGroupsRequest");
    var place = at.member("search_group_request");
    var vector = LegacySearchReader.vector(fields, place);
    var nearest = new Query.Nearest(vector.input(), null);
    var query = LegacySearchReader.request(fields, place, nearest, vector.name(), 0, 0);
    return groups(fields, place.member("group_request"), true, query);
  }

  /** Reads a legacy grouped recommendation. As in Qdrant, its sizes are not validated. */
  public static GroupRequest recommendGroups(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "RecommendGroupsRequest");
    var examples = LegacySearchReader.recommendation(fields, at);
    var query = LegacySearchReader.request(fields, at, examples, QueryReader.using(fields), 0, 0);
    return groups(fields, FieldValidationContext.root(), true, query);
  }

  private static GroupRequest groups(
      JsonObjectAccessor fields,
      FieldValidationContext at,
      boolean sizesRequired,
      QueryRequest query) {
    var groupBy = fields.required("group_by", JsonValueConverters::path);
    if (sizesRequired) {
      fields.required("limit", JsonValueConverters::smallCount);
      fields.required("group_size", JsonValueConverters::smallCount);
    }
    var limit =
        fields.optional("limit", JsonValueConverters::smallCount, at, ValidationRule.atLeast(1));
    var size =
        fields.optional(
            "group_size", JsonValueConverters::smallCount, at, ValidationRule.atLeast(1));
    var lookup = fields.optional("with_lookup", AggregationRequestReader::lookup);
    return new GroupRequest(
        query.limitedTo(requireNonNullElse(limit, RequestValidationLimits.DEFAULT_LIMIT)),
        groupBy,
        requireNonNullElse(size, RequestValidationLimits.DEFAULT_GROUP_SIZE),
        lookup);
  }

  private static WithLookup lookup(Json json) {
    return union(
        "WithLookupInterface",
        json,
        value -> {
          if (value instanceof Json.Text(var collection)) {
            return new WithLookup(collection, PayloadSelector.ALL, VectorSelector.NONE);
          }
          var fields = JsonObjectAccessor.of(value, "WithLookup");
          return new WithLookup(
              fields.required("collection", JsonValueConverters::text),
              PayloadVectorSelectorReader.payload(fields, PayloadSelector.ALL),
              PayloadVectorSelectorReader.vectors(fields));
        });
  }

  public static MatrixRequest matrix(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "SearchMatrixRequest");
    var place = at.member("search_request");
    var sample =
        fields.optional(
            "sample",
            JsonValueConverters::smallCount,
            place,
            ValidationRule.atLeast(RequestValidationLimits.MIN_MATRIX_SAMPLE));
    var limit =
        fields.optional("limit", JsonValueConverters::smallCount, place, ValidationRule.atLeast(1));
    var filter = QueryReader.filter(fields, place);
    QueryReader.params(fields, place);
    return new MatrixRequest(
        requireNonNullElse(sample, RequestValidationLimits.DEFAULT_MATRIX_SAMPLE),
        requireNonNullElse(limit, RequestValidationLimits.DEFAULT_MATRIX_LIMIT),
        filter,
        QueryReader.using(fields),
        QueryReader.shardKey(fields));
  }
}
