package io.sampo.grpc.mapping;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.GroupRequest.WithLookup;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.proto.Points;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.PayloadSelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps the requests and results of grouped queries, facets and distance matrices. */
public final class AggregationMapper {

  private AggregationMapper() {}

  public static GroupRequest groups(Points.QueryPointGroups m) {
    var query = ProtoFields.copy(m, Points.QueryPoints.newBuilder()).setFilter(m.getFilter());
    return new GroupRequest(
        QueryMapper.query(query.build())
            .limitedTo(
                m.hasLimit()
                    ? RequestOptionsMapper.count(m.getLimit())
                    : RequestValidationLimits.DEFAULT_LIMIT),
        JsonPathMapper.path(m.getGroupBy()),
        m.hasGroupSize()
            ? RequestOptionsMapper.count(m.getGroupSize())
            : RequestValidationLimits.DEFAULT_GROUP_SIZE,
        lookup(m.hasWithLookup(), m.getWithLookup()));
  }

  /** Maps a legacy {@code SearchGroups} request. */
  public static GroupRequest groups(Points.SearchPointGroups m) {
    var search = ProtoFields.copy(m, Points.SearchPoints.newBuilder()).setFilter(m.getFilter());
    return legacyGroups(
        QueryMapper.search(search.build()),
        m.getLimit(),
        m.getGroupBy(),
        m.getGroupSize(),
        lookup(m.hasWithLookup(), m.getWithLookup()));
  }

  /** Maps a legacy {@code RecommendGroups} request. */
  public static GroupRequest groups(Points.RecommendPointGroups m) {
    var recommend =
        ProtoFields.copy(m, Points.RecommendPoints.newBuilder()).setFilter(m.getFilter());
    return legacyGroups(
        LegacyQueryMapper.recommend(recommend.build()),
        m.getLimit(),
        m.getGroupBy(),
        m.getGroupSize(),
        lookup(m.hasWithLookup(), m.getWithLookup()));
  }

  private static GroupRequest legacyGroups(
      QueryRequest query, int limit, String groupBy, int groupSize, @Nullable WithLookup lookup) {
    return new GroupRequest(
        query.limitedTo(RequestOptionsMapper.count(Integer.toUnsignedLong(limit))),
        JsonPathMapper.path(groupBy),
        RequestOptionsMapper.count(Integer.toUnsignedLong(groupSize)),
        lookup);
  }

  private static @Nullable WithLookup lookup(boolean given, Points.WithLookup lookup) {
    return given
        ? new WithLookup(
            lookup.getCollection(),
            PointAndFieldSelectorMapper.payload(
                lookup.hasWithPayload(), lookup.getWithPayload(), PayloadSelector.ALL),
            PointAndFieldSelectorMapper.vectors(lookup.hasWithVectors(), lookup.getWithVectors()))
        : null;
  }

  public static Points.GroupsResult groups(List<PointGroup> groups, VectorOutputFormat form) {
    var result = Points.GroupsResult.newBuilder();
    for (var group : groups) {
      var one =
          Points.PointGroup.newBuilder()
              .setId(id(group.id()))
              .addAllHits(ResultMapper.hits(group.hits(), form));
      var lookup = group.lookup();
      if (lookup != null) {
        one.setLookup(ResultMapper.record(lookup, form));
      }
      result.addGroups(one);
    }
    return result.build();
  }

  private static Points.GroupId id(PointGroup.Id id) {
    var result = Points.GroupId.newBuilder();
    return switch (id) {
      case PointGroup.Id.Text(var value) -> result.setStringValue(value).build();
      case PointGroup.Id.Int(var value) ->
          value < 0
              ? result.setIntegerValue(value).build()
              : result.setUnsignedValue(value).build();
      case PointGroup.Id.Unsigned(var value) -> result.setUnsignedValue(value).build();
    };
  }

  public static FacetRequest facet(Points.FacetCounts m) {
    return new FacetRequest(
        JsonPathMapper.path(m.getKey()),
        m.hasLimit()
            ? RequestOptionsMapper.count(m.getLimit())
            : RequestValidationLimits.DEFAULT_LIMIT,
        FilterMapper.filter(m.hasFilter(), m.getFilter()),
        m.hasShardKeySelector() ? ShardKeyMapper.selector(m.getShardKeySelector()) : null);
  }

  public static Points.FacetHit facet(FacetHit hit) {
    var value = Points.FacetValue.newBuilder();
    switch (hit.value()) {
      case FacetValue.Text(var text) -> value.setStringValue(text);
      case FacetValue.Int(var number) -> value.setIntegerValue(number);
      case FacetValue.Bool(var bool) -> value.setBoolValue(bool);
    }
    return Points.FacetHit.newBuilder().setValue(value).setCount(hit.count()).build();
  }

  public static MatrixRequest matrix(Points.SearchMatrixPoints m) {
    return new MatrixRequest(
        m.hasSample()
            ? RequestOptionsMapper.count(m.getSample())
            : RequestValidationLimits.DEFAULT_MATRIX_SAMPLE,
        m.hasLimit()
            ? RequestOptionsMapper.count(m.getLimit())
            : RequestValidationLimits.DEFAULT_MATRIX_LIMIT,
        FilterMapper.filter(m.hasFilter(), m.getFilter()),
        m.getUsing(),
        m.hasShardKeySelector() ? ShardKeyMapper.selector(m.getShardKeySelector()) : null);
  }

  public static Points.SearchMatrixPairs pairs(DistanceMatrix matrix) {
    var result = Points.SearchMatrixPairs.newBuilder();
    for (var cell : matrix.cells()) {
      result.addPairs(
          Points.SearchMatrixPair.newBuilder()
              .setA(PointIdMapper.id(matrix.ids().get(cell.row())))
              .setB(PointIdMapper.id(matrix.ids().get(cell.column())))
              .setScore(cell.score()));
    }
    return result.build();
  }

  public static Points.SearchMatrixOffsets offsets(DistanceMatrix matrix) {
    var result = Points.SearchMatrixOffsets.newBuilder();
    for (var cell : matrix.cells()) {
      result.addOffsetsRow(cell.row()).addOffsetsCol(cell.column()).addScores(cell.score());
    }
    matrix.ids().forEach(id -> result.addIds(PointIdMapper.id(id)));
    return result.build();
  }
}
