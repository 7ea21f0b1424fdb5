package io.sampo.grpc.mapping;

import io.sampo.cluster.collection.api.RequestLimits;
import io.sampo.grpc.error.BadCall;
import io.sampo.proto.Common;
import io.sampo.proto.Points;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Query;
import io.sampo.storage.model.Query.ContextPair;
import io.sampo.storage.model.QueryRequest;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.VectorInput;
import java.util.ArrayList;
import java.util.List;

/** Maps the legacy {@code Recommend} and {@code Discover} requests to universal queries. */
public final class OlderQueries {
  private OlderQueries() {}

  public static QueryRequest recommend(Points.RecommendPoints m) {
    var positive = examples(m.getPositiveList(), m.getPositiveVectorsList());
    var negative = examples(m.getNegativeList(), m.getNegativeVectorsList());
    var strategy = Queries.strategy(m.getStrategy(), m.getStrategyValue());
    if (positive.isEmpty() && (strategy == Query.Strategy.AVERAGE_VECTOR || negative.isEmpty())) {
      throw new RefusedException(new Refusal.BadRequest(RequestLimits.NO_POSITIVE_EXAMPLE));
    }
    return new QueryRequest(
        List.of(),
        new Query.Recommend(positive, negative, strategy),
        m.getUsing(),
        Filters.filter(m.hasFilter(), m.getFilter()),
        Queries.params(m.getParams()),
        m.hasScoreThreshold() ? m.getScoreThreshold() : null,
        Options.count(m.getLimit()),
        Options.count(m.getOffset()),
        Selectors.payload(m.hasWithPayload(), m.getWithPayload(), PayloadSelector.NONE),
        Selectors.vectors(m.hasWithVectors(), m.getWithVectors()),
        m.hasLookupFrom() ? Queries.lookup(m.getLookupFrom()) : null,
        m.hasShardKeySelector() ? ShardKeys.selector(m.getShardKeySelector()) : null);
  }

  private static List<VectorInput> examples(List<Common.PointId> ids, List<Points.Vector> vectors) {
    var inputs = new ArrayList<VectorInput>();
    ids.forEach(id -> inputs.add(new VectorInput.OfPoint(Ids.id(id))));
    vectors.forEach(vector -> inputs.add(new VectorInput.Raw(Vectors.value(vector))));
    return List.copyOf(inputs);
  }

  /** Maps a discovery request. Without a target it becomes a context query. */
  public static QueryRequest discover(Points.DiscoverPoints m) {
    var pairs =
        m.getContextList().stream()
            .map(pair -> new ContextPair(example(pair.getPositive()), example(pair.getNegative())))
            .toList();
    if (!m.hasTarget() && pairs.isEmpty()) {
      throw new RefusedException(new Refusal.BadRequest(RequestLimits.NO_TARGET_OR_CONTEXT));
    }
    return new QueryRequest(
        List.of(),
        m.hasTarget()
            ? new Query.Discover(example(m.getTarget().getSingle()), pairs)
            : new Query.Context(pairs),
        m.getUsing(),
        Filters.filter(m.hasFilter(), m.getFilter()),
        Queries.params(m.getParams()),
        null,
        Options.count(m.getLimit()),
        Options.count(m.getOffset()),
        Selectors.payload(m.hasWithPayload(), m.getWithPayload(), PayloadSelector.NONE),
        Selectors.vectors(m.hasWithVectors(), m.getWithVectors()),
        m.hasLookupFrom() ? Queries.lookup(m.getLookupFrom()) : null,
        m.hasShardKeySelector() ? ShardKeys.selector(m.getShardKeySelector()) : null);
  }

  private static VectorInput example(Points.VectorExample example) {
    return switch (example.getExampleCase()) {
      case ID -> new VectorInput.OfPoint(Ids.id(example.getId()));
      case VECTOR -> new VectorInput.Raw(Vectors.value(example.getVector()));
      case EXAMPLE_NOT_SET -> throw new BadCall("VectorExample variant is missing");
    };
  }
}
