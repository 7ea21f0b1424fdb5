package io.sampo.grpc.mapping;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.Query.ContextPair;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Common;
import io.sampo.proto.Points;
import io.sampo.storage.model.PayloadSelector;
import java.util.ArrayList;
import java.util.List;

/** Maps the legacy {@code Recommend} and {@code Discover} requests to universal queries. */
public final class LegacyQueryMapper {
  private LegacyQueryMapper() {}

  public static QueryRequest recommend(Points.RecommendPoints m) {
    var positive = examples(m.getPositiveList(), m.getPositiveVectorsList());
    var negative = examples(m.getNegativeList(), m.getNegativeVectorsList());
    var strategy = QueryMapper.strategy(m.getStrategy(), m.getStrategyValue());
    return new QueryRequest(
        List.of(),
        new Query.Recommend(positive, negative, strategy),
        m.getUsing(),
        FilterMapper.filter(m.hasFilter(), m.getFilter()),
        QueryMapper.params(m.getParams()),
        m.hasScoreThreshold() ? m.getScoreThreshold() : null,
        RequestOptionsMapper.count(m.getLimit()),
        RequestOptionsMapper.count(m.getOffset()),
        PointAndFieldSelectorMapper.payload(
            m.hasWithPayload(), m.getWithPayload(), PayloadSelector.NONE),
        PointAndFieldSelectorMapper.vectors(m.hasWithVectors(), m.getWithVectors()),
        m.hasLookupFrom() ? QueryMapper.lookup(m.getLookupFrom()) : null,
        m.hasShardKeySelector() ? ShardKeyMapper.selector(m.getShardKeySelector()) : null);
  }

  private static List<VectorInput> examples(List<Common.PointId> ids, List<Points.Vector> vectors) {
    var inputs = new ArrayList<VectorInput>();
    ids.forEach(id -> inputs.add(new VectorInput.OfPoint(PointIdMapper.id(id))));
    vectors.forEach(vector -> inputs.add(new VectorInput.Raw(VectorMapper.value(vector))));
    return List.copyOf(inputs);
  }

  /** Maps a discovery request. Without a target it becomes a context query. */
  public static QueryRequest discover(Points.DiscoverPoints m) {
    var pairs =
        m.getContextList().stream()
            .map(pair -> new ContextPair(example(pair.getPositive()), example(pair.getNegative())))
            .toList();
    return new QueryRequest(
        List.of(),
        m.hasTarget()
            ? new Query.Discover(example(m.getTarget().getSingle()), pairs)
            : new Query.Context(pairs),
        m.getUsing(),
        FilterMapper.filter(m.hasFilter(), m.getFilter()),
        QueryMapper.params(m.getParams()),
        null,
        RequestOptionsMapper.count(m.getLimit()),
        RequestOptionsMapper.count(m.getOffset()),
        PointAndFieldSelectorMapper.payload(
            m.hasWithPayload(), m.getWithPayload(), PayloadSelector.NONE),
        PointAndFieldSelectorMapper.vectors(m.hasWithVectors(), m.getWithVectors()),
        m.hasLookupFrom() ? QueryMapper.lookup(m.getLookupFrom()) : null,
        m.hasShardKeySelector() ? ShardKeyMapper.selector(m.getShardKeySelector()) : null);
  }

  private static VectorInput example(Points.VectorExample example) {
    return switch (example.getExampleCase()) {
      case ID -> new VectorInput.OfPoint(PointIdMapper.id(example.getId()));
      case VECTOR -> new VectorInput.Raw(VectorMapper.value(example.getVector()));
      case EXAMPLE_NOT_SET ->
          throw new InvalidArgumentException("VectorExample variant is missing");
    };
  }
}
