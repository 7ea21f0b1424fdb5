package io.sampo.grpc.mapping;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.proto.Common;
import io.sampo.proto.Points;

/**
 * Checks group, facet, distance matrix and legacy recommend and discover requests against Qdrant's
 * limits before they are mapped.
 */
public final class SearchRequestValidator {
  private SearchRequestValidator() {}

  public static void queryGroups(Points.QueryPointGroups query) {
    var v = PointRequestValidator.of(query.getCollectionName());
    PointRequestValidator.prefetches(v, "", query.getPrefetchList());
    if (query.hasQuery()) {
      PointRequestValidator.query(v, "query.variant", query.getQuery());
    }
    if (query.hasLimit()) {
      v.atLeast("limit", query.getLimit(), 1);
    }
    if (query.hasGroupSize()) {
      v.atLeast("group_size", query.getGroupSize(), 1);
    }
    read(v, "", query.hasTimeout(), query.getTimeout(), query.getFilter(), query.getParams());
    PointRequestValidator.enforce(v);
  }

  public static void searchGroups(Points.SearchPointGroups search) {
    var v = PointRequestValidator.of(search.getCollectionName());
    v.atLeast("limit", Integer.toUnsignedLong(search.getLimit()), 1);
    v.atLeast("group_size", Integer.toUnsignedLong(search.getGroupSize()), 1);
    read(v, "", search.hasTimeout(), search.getTimeout(), search.getFilter(), search.getParams());
    PointRequestValidator.enforce(v);
  }

  public static void recommendGroups(Points.RecommendPointGroups m) {
    var v = PointRequestValidator.of(m.getCollectionName());
    v.atLeast("limit", Integer.toUnsignedLong(m.getLimit()), 1);
    v.atLeast("group_size", Integer.toUnsignedLong(m.getGroupSize()), 1);
    read(v, "", m.hasTimeout(), m.getTimeout(), m.getFilter(), m.getParams());
    PointRequestValidator.enforce(v);
  }

  public static void facet(Points.FacetCounts facet) {
    var v = PointRequestValidator.of(facet.getCollectionName());
    if (facet.hasLimit()) {
      v.atLeast("limit", facet.getLimit(), 1);
    }
    PointRequestValidator.readTimeout(v, "timeout", facet.hasTimeout(), facet.getTimeout());
    PointRequestValidator.filter(v, "filter", facet.getFilter());
    PointRequestValidator.enforce(v);
  }

  public static void matrix(Points.SearchMatrixPoints matrix) {
    var v = PointRequestValidator.of(matrix.getCollectionName());
    if (matrix.hasSample()) {
      v.atLeast("sample", matrix.getSample(), RequestValidationLimits.MIN_MATRIX_SAMPLE);
    }
    if (matrix.hasLimit()) {
      v.atLeast("limit", matrix.getLimit(), 1);
    }
    PointRequestValidator.readTimeout(v, "timeout", matrix.hasTimeout(), matrix.getTimeout());
    PointRequestValidator.filter(v, "filter", matrix.getFilter());
    PointRequestValidator.enforce(v);
  }

  public static void recommend(Points.RecommendPoints recommend) {
    var v = PointRequestValidator.of(recommend.getCollectionName());
    recommend(v, "", recommend);
    PointRequestValidator.enforce(v);
  }

  public static void recommendBatch(Points.RecommendBatchPoints batch) {
    var v = PointRequestValidator.of(batch.getCollectionName());
    PointRequestValidator.readTimeout(v, "timeout", batch.hasTimeout(), batch.getTimeout());
    for (int i = 0; i < batch.getRecommendPointsCount(); i++) {
      recommend(v, "recommend_points[" + i + "].", batch.getRecommendPoints(i));
    }
    PointRequestValidator.enforce(v);
  }

  private static void recommend(ValidationErrors v, String prefix, Points.RecommendPoints m) {
    v.atLeast(prefix + "limit", m.getLimit(), 1);
    read(v, prefix, m.hasTimeout(), m.getTimeout(), m.getFilter(), m.getParams());
  }

  public static void discover(Points.DiscoverPoints discover) {
    var v = PointRequestValidator.of(discover.getCollectionName());
    discover(v, "", discover);
    PointRequestValidator.enforce(v);
  }

  public static void discoverBatch(Points.DiscoverBatchPoints batch) {
    var v = PointRequestValidator.of(batch.getCollectionName());
    PointRequestValidator.readTimeout(v, "timeout", batch.hasTimeout(), batch.getTimeout());
    for (int i = 0; i < batch.getDiscoverPointsCount(); i++) {
      discover(v, "discover_points[" + i + "].", batch.getDiscoverPoints(i));
    }
    PointRequestValidator.enforce(v);
  }

  private static void discover(ValidationErrors v, String prefix, Points.DiscoverPoints m) {
    v.atLeast(prefix + "limit", m.getLimit(), 1);
    read(v, prefix, m.hasTimeout(), m.getTimeout(), m.getFilter(), m.getParams());
  }

  private static void read(
      ValidationErrors v,
      String prefix,
      boolean limited,
      long seconds,
      Common.Filter filter,
      Points.SearchParams params) {
    PointRequestValidator.readTimeout(v, prefix + "timeout", limited, seconds);
    PointRequestValidator.filter(v, prefix + "filter", filter);
    PointRequestValidator.params(v, prefix + "params", params);
  }
}
