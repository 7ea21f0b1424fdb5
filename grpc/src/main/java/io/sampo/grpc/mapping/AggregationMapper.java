package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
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

/** Maps the requests and results of grouped queries, facets and distance matrices. */
public final class AggregationMapper {

  private AggregationMapper() {}

  public static GroupRequest groups(Points.QueryPointGroups m) {
    var query = ProtoFields.copy(m, Points.QueryPoints.newBuilder()).setFilter(m.getFilter());
    return groups(m, QueryMapper.query(query.build()));
  }

  /** Maps a legacy {@code SearchGroups} request. */
  public static GroupRequest groups(Points.SearchPointGroups m) {
    var search = ProtoFields.copy(m, Points.SearchPoints.newBuilder()).setFilter(m.getFilter());
    return groups(m, QueryMapper.search(search.build()));
  }

  /** Maps a legacy {@code RecommendGroups} request. */
  public static GroupRequest groups(Points.RecommendPointGroups m) {
    var recommend =
        ProtoFields.copy(m, Points.RecommendPoints.newBuilder()).setFilter(m.getFilter());
    return groups(m, QueryMapper.recommend(recommend.build()));
  }

  private static GroupRequest groups(Message m, QueryRequest query) {
    return new GroupRequest(
        query.limitedTo(ProtoFields.count(m, "limit", RequestValidationLimits.DEFAULT_LIMIT)),
        JsonPathMapper.path(ProtoFields.require(m, "group_by", String.class)),
        ProtoFields.count(m, "group_size", RequestValidationLimits.DEFAULT_GROUP_SIZE),
        ProtoFields.get(m, "with_lookup", WithLookup.class));
  }

  static WithLookup lookup(Points.WithLookup lookup) {
    return new WithLookup(
        lookup.getCollection(),
        PointAndFieldSelectorMapper.payloadOf(lookup, PayloadSelector.ALL),
        PointAndFieldSelectorMapper.vectorsOf(lookup));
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
        ProtoFields.count(m, "limit", RequestValidationLimits.DEFAULT_LIMIT),
        FilterMapper.of(m),
        ShardKeyMapper.of(m));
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
        ProtoFields.count(m, "sample", RequestValidationLimits.DEFAULT_MATRIX_SAMPLE),
        ProtoFields.count(m, "limit", RequestValidationLimits.DEFAULT_MATRIX_LIMIT),
        FilterMapper.of(m),
        m.getUsing(),
        ShardKeyMapper.of(m));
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
