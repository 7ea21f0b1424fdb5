package io.sampo.grpc.mapping;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.LookupLocation;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Points;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.payload.Datetimes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps query and search requests that {@link PointRequestValidator} has validated. */
public final class QueryMapper {

  private QueryMapper() {}

  public static QueryRequest query(Points.QueryPoints query) {
    return new QueryRequest(
        prefetches(query.getPrefetchList()),
        query.hasQuery() ? query(query.getQuery()) : null,
        query.getUsing(),
        FilterMapper.filter(query.hasFilter(), query.getFilter()),
        params(query.getParams()),
        query.hasScoreThreshold() ? query.getScoreThreshold() : null,
        query.hasLimit()
            ? RequestOptionsMapper.count(query.getLimit())
            : RequestValidationLimits.DEFAULT_LIMIT,
        RequestOptionsMapper.count(query.getOffset()),
        PointAndFieldSelectorMapper.payload(
            query.hasWithPayload(), query.getWithPayload(), PayloadSelector.NONE),
        PointAndFieldSelectorMapper.vectors(query.hasWithVectors(), query.getWithVectors()),
        query.hasLookupFrom() ? lookup(query.getLookupFrom()) : null,
        query.hasShardKeySelector() ? ShardKeyMapper.selector(query.getShardKeySelector()) : null,
        query.getWithPrefetchScores().getEnable());
  }

  public static QueryBatchRequest batch(Points.QueryBatchPoints batch) {
    return new QueryBatchRequest(
        batch.getQueryPointsList().stream().map(QueryMapper::query).toList(),
        switch (batch.getOnError()) {
          case FailBatch -> QueryBatchRequest.OnError.FAIL_BATCH;
          case FailQuery -> QueryBatchRequest.OnError.FAIL_QUERY;
          case UNRECOGNIZED ->
              throw new InvalidArgumentException(
                  "unknown BatchErrorMode value " + batch.getOnErrorValue());
        });
  }

  /** Maps a legacy {@code Search} request to a nearest-neighbor query. */
  public static QueryRequest search(Points.SearchPoints search) {
    return new QueryRequest(
        List.of(),
        new Query.Nearest(new VectorInput.Raw(VectorMapper.queryVector(search)), null),
        search.getVectorName(),
        FilterMapper.filter(search.hasFilter(), search.getFilter()),
        params(search.getParams()),
        search.hasScoreThreshold() ? search.getScoreThreshold() : null,
        RequestOptionsMapper.count(search.getLimit()),
        RequestOptionsMapper.count(search.getOffset()),
        PointAndFieldSelectorMapper.payload(
            search.hasWithPayload(), search.getWithPayload(), PayloadSelector.NONE),
        PointAndFieldSelectorMapper.vectors(search.hasWithVectors(), search.getWithVectors()),
        null,
        search.hasShardKeySelector()
            ? ShardKeyMapper.selector(search.getShardKeySelector())
            : null);
  }

  private static List<Prefetch> prefetches(List<Points.PrefetchQuery> prefetches) {
    return prefetches.stream().map(QueryMapper::prefetch).toList();
  }

  private static Prefetch prefetch(Points.PrefetchQuery prefetch) {
    return new Prefetch(
        prefetches(prefetch.getPrefetchList()),
        prefetch.hasQuery() ? query(prefetch.getQuery()) : null,
        prefetch.getUsing(),
        FilterMapper.filter(prefetch.hasFilter(), prefetch.getFilter()),
        params(prefetch.getParams()),
        prefetch.hasScoreThreshold() ? prefetch.getScoreThreshold() : null,
        prefetch.hasLimit()
            ? RequestOptionsMapper.count(prefetch.getLimit())
            : RequestValidationLimits.DEFAULT_LIMIT,
        prefetch.hasLookupFrom() ? lookup(prefetch.getLookupFrom()) : null);
  }

  static LookupLocation lookup(Points.LookupLocation lookup) {
    return new LookupLocation(
        lookup.getCollectionName(),
        lookup.hasVectorName() ? lookup.getVectorName() : null,
        lookup.hasShardKeySelector()
            ? ShardKeyMapper.selector(lookup.getShardKeySelector())
            : null);
  }

  static SearchParams params(Points.SearchParams params) {
    if (params.equals(Points.SearchParams.getDefaultInstance())) {
      return SearchParams.DEFAULT;
    }
    var quantization = params.getQuantization();
    var acorn = params.getAcorn();
    return new SearchParams(
        params.hasHnswEf() ? OptionalProtoFieldMapper.saturated(params.getHnswEf()) : null,
        params.getExact(),
        params.getIndexedOnly(),
        params.hasQuantization()
            ? new SearchParams.Quantization(
                quantization.getIgnore(),
                quantization.hasRescore() ? quantization.getRescore() : null,
                quantization.hasOversampling() ? quantization.getOversampling() : null)
            : null,
        params.hasAcorn()
            ? new SearchParams.Acorn(
                acorn.getEnable(), acorn.hasMaxSelectivity() ? acorn.getMaxSelectivity() : null)
            : null,
        params.hasIdf() ? corpus(params.getIdf()) : null,
        OptionalProtoFieldMapper.number(params.hasMaxSparseDims(), params.getMaxSparseDims()));
  }

  private static Filter corpus(Points.IdfParams idf) {
    return idf.hasCorpus() ? FilterMapper.filter(idf.getCorpus()) : Filter.ALL;
  }

  private static Query query(Points.Query query) {
    return switch (query.getVariantCase()) {
      case NEAREST -> new Query.Nearest(VectorMapper.input(query.getNearest()), null);
      case NEAREST_WITH_MMR -> {
        var nearest = query.getNearestWithMmr();
        var mmr = nearest.getMmr();
        yield new Query.Nearest(
            VectorMapper.input(nearest.getNearest()),
            nearest.hasMmr()
                ? new Query.Mmr(
                    mmr.hasDiversity() ? mmr.getDiversity() : null,
                    mmr.hasCandidatesLimit()
                        ? Integer.toUnsignedLong(mmr.getCandidatesLimit())
                        : null)
                : null);
      }
      case RECOMMEND -> recommend(query.getRecommend());
      case DISCOVER ->
          new Query.Discover(
              VectorMapper.input(query.getDiscover().getTarget()),
              context(query.getDiscover().getContext()));
      case CONTEXT -> new Query.Context(context(query.getContext()));
      case ORDER_BY -> new Query.Ordered(orderBy(query.getOrderBy()));
      case FUSION ->
          new Query.Fuse(
              switch (query.getFusion()) {
                case RRF -> Query.Fusion.RRF;
                case DBSF -> Query.Fusion.DBSF;
                case UNRECOGNIZED ->
                    throw new InvalidArgumentException(
                        "unknown Fusion value " + query.getFusionValue());
              });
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
        strategy(recommend.getStrategy(), recommend.getStrategyValue()));
  }

  static Query.Strategy strategy(Points.RecommendStrategy strategy, int number) {
    return switch (strategy) {
      case AverageVector -> Query.Strategy.AVERAGE_VECTOR;
      case BestScore -> Query.Strategy.BEST_SCORE;
      case SumScores -> Query.Strategy.SUM_SCORES;
      case UNRECOGNIZED ->
          throw new InvalidArgumentException("unknown RecommendStrategy value " + number);
    };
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
        switch (orderBy.getDirection()) {
          case Asc -> OrderBy.Direction.ASC;
          case Desc -> OrderBy.Direction.DESC;
          case UNRECOGNIZED ->
              throw new InvalidArgumentException(
                  "Malformed order_by direction: " + orderBy.getDirectionValue());
        },
        orderBy.hasStartFrom() ? startFrom(orderBy.getStartFrom()) : null);
  }

  private static OrderValue startFrom(Points.StartFrom from) {
    return switch (from.getValueCase()) {
      case FLOAT -> new OrderValue.Real(from.getFloat());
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
