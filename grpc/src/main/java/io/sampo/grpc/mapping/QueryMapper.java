package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.LookupLocation;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Common;
import io.sampo.proto.Points;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.payload.Datetimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Maps query and search requests that {@link PointRequestValidator} has validated. */
public final class QueryMapper {

  private QueryMapper() {}

  public static QueryRequest query(Points.QueryPoints m) {
    var prefetch = prefetches(m.getPrefetchList());
    var query = m.hasQuery() ? query(m.getQuery()) : null;
    return request(m, prefetch, query, m.getUsing(), m.getWithPrefetchScores().getEnable());
  }

  /** Maps the fields that a query shares with the legacy requests, each of which lacks some. */
  private static QueryRequest request(
      Message m,
      List<Prefetch> prefetch,
      @Nullable Query query,
      String using,
      boolean withPrefetchScores) {
    return new QueryRequest(
        prefetch,
        query,
        using,
        FilterMapper.of(m),
        Objects.requireNonNullElse(
            ProtoFields.get(m, "params", SearchParams.class), SearchParams.DEFAULT),
        threshold(m),
        ProtoFields.count(m, "limit", RequestValidationLimits.DEFAULT_LIMIT),
        ProtoFields.count(m, "offset", 0),
        PointAndFieldSelectorMapper.payloadOf(m, PayloadSelector.NONE),
        PointAndFieldSelectorMapper.vectorsOf(m),
        ProtoFields.getIfDeclared(m, "lookup_from", LookupLocation.class),
        ShardKeyMapper.of(m),
        withPrefetchScores);
  }

  private static @Nullable Float threshold(Message request) {
    var threshold = ProtoFields.getIfDeclared(request, "score_threshold", Float.class);
    return threshold == null ? null : ProtoFields.notNan("score_threshold", threshold);
  }

  public static QueryBatchRequest batch(Points.QueryBatchPoints batch) {
    return new QueryBatchRequest(
        batch.getQueryPointsList().stream().map(QueryMapper::query).toList(),
        ProtoFields.constant(batch, "on_error", QueryBatchRequest.OnError.class));
  }

  /** Maps a legacy {@code Search} request to a nearest-neighbor query. */
  public static QueryRequest search(Points.SearchPoints m) {
    var query = new Query.Nearest(new VectorInput.Raw(VectorMapper.queryVector(m)), null);
    return request(m, List.of(), query, m.getVectorName(), false);
  }

  /** Maps a legacy {@code Recommend} request. */
  public static QueryRequest recommend(Points.RecommendPoints m) {
    var positive = examples(m.getPositiveList(), m.getPositiveVectorsList());
    var negative = examples(m.getNegativeList(), m.getNegativeVectorsList());
    var query =
        new Query.Recommend(
            positive, negative, ProtoFields.constant(m, "strategy", Query.Strategy.class));
    return request(m, List.of(), query, m.getUsing(), false);
  }

  private static List<VectorInput> examples(List<Common.PointId> ids, List<Points.Vector> vectors) {
    var inputs = new ArrayList<VectorInput>();
    ids.forEach(id -> inputs.add(new VectorInput.OfPoint(PointIdMapper.id(id))));
    vectors.forEach(vector -> inputs.add(new VectorInput.Raw(VectorMapper.value(vector))));
    return List.copyOf(inputs);
  }

  /** Maps a legacy {@code Discover} request. Without a target it becomes a context query. */
  public static QueryRequest discover(Points.DiscoverPoints m) {
    var pairs =
        m.getContextList().stream()
            .map(pair ->
                new Query.ContextPair(example(pair.getPositive()), example(pair.getNegative())))
            .toList();
    var query =
        m.hasTarget()
            ? new Query.Discover(example(m.getTarget().getSingle()), pairs)
            : new Query.Context(pairs);
    return request(m, List.of(), query, m.getUsing(), false);
  }

  private static VectorInput example(Points.VectorExample example) {
    return switch (example.getExampleCase()) {
      case ID -> new VectorInput.OfPoint(PointIdMapper.id(example.getId()));
      case VECTOR -> new VectorInput.Raw(VectorMapper.value(example.getVector()));
      case EXAMPLE_NOT_SET ->
          throw new InvalidArgumentException("VectorExample variant is missing");
    };
  }

  private static List<Prefetch> prefetches(List<Points.PrefetchQuery> prefetches) {
    return prefetches.stream().map(QueryMapper::prefetch).toList();
  }

  private static Prefetch prefetch(Points.PrefetchQuery prefetch) {
    return new Prefetch(
        prefetches(prefetch.getPrefetchList()),
        prefetch.hasQuery() ? query(prefetch.getQuery()) : null,
        prefetch.getUsing(),
        FilterMapper.of(prefetch),
        params(prefetch.getParams()),
        threshold(prefetch),
        ProtoFields.count(prefetch, "limit", RequestValidationLimits.DEFAULT_LIMIT),
        prefetch.hasLookupFrom() ? lookup(prefetch.getLookupFrom()) : null);
  }

  static LookupLocation lookup(Points.LookupLocation lookup) {
    return new LookupLocation(
        lookup.getCollectionName(),
        lookup.hasVectorName() ? lookup.getVectorName() : null,
        ShardKeyMapper.of(lookup));
  }

  static SearchParams params(Points.SearchParams params) {
    if (params.equals(Points.SearchParams.getDefaultInstance())) {
      return SearchParams.DEFAULT;
    }

    return new SearchParams(
        ProtoFields.get(params, "hnsw_ef", Long.class),
        params.getExact(),
        params.getIndexedOnly(),
        ProtoFields.get(params, "quantization", SearchParams.Quantization.class),
        ProtoFields.get(params, "acorn", SearchParams.Acorn.class),
        params.hasIdf() ? corpus(params.getIdf()) : null,
        ProtoFields.get(params, "max_sparse_dims", Long.class));
  }

  private static Filter corpus(Points.IdfParams idf) {
    return idf.hasCorpus() ? FilterMapper.filter(idf.getCorpus()) : Filter.ALL;
  }

  private static Query query(Points.Query query) {
    return switch (query.getVariantCase()) {
      case NEAREST -> new Query.Nearest(VectorMapper.input(query.getNearest()), null);
      case NEAREST_WITH_MMR -> {
        var nearest = query.getNearestWithMmr();
        yield new Query.Nearest(
            VectorMapper.input(nearest.getNearest()),
            ProtoFields.get(nearest, "mmr", Query.Mmr.class));
      }
      case RECOMMEND -> recommend(query.getRecommend());
      case DISCOVER ->
          new Query.Discover(
              VectorMapper.input(query.getDiscover().getTarget()),
              context(query.getDiscover().getContext()));
      case CONTEXT -> new Query.Context(context(query.getContext()));
      case ORDER_BY -> new Query.Ordered(orderBy(query.getOrderBy()));
      case FUSION -> new Query.Fuse(ProtoFields.constant(query, "fusion", Query.Fusion.class));
      case RRF ->
          new Query.Rrf(
              query.getRrf().hasK() ? Integer.toUnsignedLong(query.getRrf().getK()) : null,
              weights(query.getRrf().getWeightsList()));
      case DBSF -> new Query.Dbsf(weights(query.getDbsf().getWeightsList()));
      case SAMPLE -> {
        if (query.getSample() != Points.Sample.Random) {
          throw new InvalidArgumentException("unknown Sample value " + query.getSampleValue());
        }
        yield new Query.Sample();
      }
      case FORMULA -> {
        if (!query.getFormula().hasExpression()) {
          throw new InvalidArgumentException("missing field: expression");
        }
        yield new Query.Formula(
            ExpressionMapper.expression(query.getFormula().getExpression()),
            JsonValueMapper.toJava(query.getFormula().getDefaultsMap()));
      }
      case RELEVANCE_FEEDBACK -> feedback(query.getRelevanceFeedback());
      case TEXT -> text(query.getText());
      case VARIANT_NOT_SET -> throw new InvalidArgumentException("Query variant is missing");
    };
  }

  private static @Nullable List<Float> weights(List<Float> weights) {
    return weights.isEmpty() ? null : List.copyOf(weights);
  }

  private static Query text(Points.TextQuery text) {
    var bm25 = text.getBm25();
    Float k = bm25.hasK() ? bm25.getK() : null;
    Float b = bm25.hasB() ? bm25.getB() : null;
    if ((k != null && !(k >= 0)) || (b != null && !(b >= 0 && b <= 1))) {
      throw new InvalidArgumentException("BM25 needs k from 0 on, and b from 0 to 1");
    }
    return new Query.Text(text.getQuery(), k, b);
  }

  private static Query recommend(Points.RecommendInput recommend) {
    return new Query.Recommend(
        VectorMapper.inputs(recommend.getPositiveList()),
        VectorMapper.inputs(recommend.getNegativeList()),
        ProtoFields.constant(recommend, "strategy", Query.Strategy.class));
  }

  private static List<Query.ContextPair> context(Points.ContextInput context) {
    return context.getPairsList().stream()
        .map(pair ->
            new Query.ContextPair(
                VectorMapper.input(pair.getPositive()), VectorMapper.input(pair.getNegative())))
        .toList();
  }

  private static Query feedback(Points.RelevanceFeedbackInput feedback) {
    if (!feedback.getStrategy().hasNaive()) {
      throw new InvalidArgumentException("FeedbackStrategy variant is missing");
    }
    var naive = feedback.getStrategy().getNaive();
    return new Query.RelevanceFeedback(
        VectorMapper.input(feedback.getTarget()),
        feedback.getFeedbackList().stream()
            .map(item -> new Query.Feedback(VectorMapper.input(item.getExample()), item.getScore()))
            .toList(),
        naive.getA(),
        naive.getB(),
        naive.getC());
  }

  static OrderBy orderBy(Points.OrderBy orderBy) {
    return new OrderBy(
        JsonPathMapper.path(orderBy.getKey()),
        ProtoFields.constant(orderBy, "direction", OrderBy.Direction.class),
        orderBy.hasStartFrom() ? startFrom(orderBy.getStartFrom()) : null);
  }

  private static OrderValue startFrom(Points.StartFrom from) {
    return switch (from.getValueCase()) {
      case FLOAT -> new OrderValue.Real(ProtoFields.notNan("start_from", from.getFloat()));
      case INTEGER -> new OrderValue.Int(from.getInteger());
      case TIMESTAMP -> new OrderValue.Int(FilterMapper.micros(from.getTimestamp()));
      case DATETIME ->
          new OrderValue.Int(
              Datetimes.parseMicros(from.getDatetime())
                  .orElseThrow(() ->
                      new InvalidArgumentException(
                          "Unable to parse datetime: " + from.getDatetime())));
      case VALUE_NOT_SET -> throw new InvalidArgumentException("No value set for start_from");
    };
  }
}
