package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.Query.Mmr;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.storage.formula.Formula;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.search.QueryVectorValidator;
import io.sampo.storage.shard.RecommendQueryVectors;
import io.sampo.storage.shard.ShardRecommendRequest;
import io.sampo.storage.shard.ShardTextSearchRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Translates a query into a tree of {@link QueryStage}s, which `QueryExecutor` runs from the
/// leaves up. It reads no shard. {@link QueryValidator} has accepted the query, and its input ids
/// are already resolved to vectors.
///
/// ## Terms
///
/// - A *level* is the query itself or one of its prefetches. Each becomes one stage.
/// - A stage's *inner* stages are those of its level's prefetches. Their hits are its candidates.
///
/// ## Stages
///
/// | query of the level | without prefetches | with prefetches |
/// |---|---|---|
/// | none | Find, in the order of ids | rejected |
/// | vectors, examples, text or `order_by` | Find | Rescore |
/// | nearest with `mmr` | Diversify over Find | Diversify over Rescore |
/// | `sample` | Find | Shuffle |
/// | a fusion | rejected | Fuse |
/// | a formula | rejected | Compute |
/// | a reranking | rejected | Rerank |
///
/// ## Steps
///
/// 1. The root asks for its limit plus its offset. The executor skips the offset.
/// 2. Each level adds its filter to those of its prefetches, and plans them.
/// 3. It checks each input vector against the collection, and builds its stage. A stage that asks
///    shards gets a {@link ShardQuery}.
///
/// ## Invariants
///
/// - A stage has its level's limit, and one inner stage per prefetch, in order. Weights and the
///   scores of prefetches refer to them by position.
/// - The filters of all outer levels, and the excluded points, apply in the leaves. So a later
///   stage never has to drop a candidate for them.
/// - A nearest search among candidates is exact.
///
/// See "A search" in `docs/INTERNALS.md`.
public final class QueryPlan {
  private static final float DEFAULT_DIVERSITY = 0.5f;
  private static final float DEFAULT_K = 1.2f;
  private static final float DEFAULT_B = 0.75f;

  private final QueryVectorValidator vectors;
  private final ExcludedPoints without;
  private final LongSupplier seeds;
  private final boolean withPrefetchScores;

  private QueryPlan(
      QueryVectorValidator vectors,
      ExcludedPoints without,
      LongSupplier seeds,
      boolean withPrefetchScores) {
    this.vectors = vectors;
    this.without = without;
    this.seeds = seeds;
    this.withPrefetchScores = withPrefetchScores;
  }

  /**
   * Plans a query, and rejects vectors that do not match the collection.
   *
   * @param without the points that no stage may find
   * @param seeds supplies seeds for random sampling
   */
  public static QueryStage of(
      QueryRequest request,
      QueryVectorValidator vectors,
      ExcludedPoints without,
      LongSupplier seeds) {
    var filter = Objects.requireNonNullElse(request.filter(), Filter.ALL);
    return new QueryPlan(vectors, without, seeds, request.withPrefetchScores())
        .stage(with(request.root(), request.prefetch(), filter, wanted(request)));
  }

  /**
   * Builds the ungrouped query that fetches the hits for one round of a grouped query.
   *
   * @param filter an additional filter
   * @param groupSize the factor applied to prefetch limits
   */
  public static QueryRequest round(QueryRequest request, Filter filter, int limit, int groupSize) {
    return new QueryRequest(
        larger(request.prefetch(), groupSize),
        request.query(),
        request.using(),
        and(filter, request.filter()),
        request.params(),
        request.scoreThreshold(),
        limit,
        0,
        request.payload(),
        request.vectors(),
        request.lookupFrom(),
        request.shardKey(),
        false);
  }

  private static List<Prefetch> larger(List<Prefetch> prefetches, int times) {
    return prefetches.stream()
        .map(inner ->
            with(
                inner,
                larger(inner.prefetch(), times),
                inner.filter(),
                (int) Math.min(Integer.MAX_VALUE - 1L, (long) inner.limit() * times)))
        .toList();
  }

  /**
   * Returns how many hits to fetch: the limit plus the offset, because the offset is applied after
   * ranking.
   */
  private static int wanted(QueryRequest request) {
    return (int) Math.min(Integer.MAX_VALUE - 1L, (long) request.limit() + offset(request));
  }

  /**
   * Returns the number of top hits to skip. A plain random sample has no order, so its offset is
   * ignored.
   */
  public static int offset(QueryRequest request) {
    return request.query() instanceof Query.Sample && request.prefetch().isEmpty()
        ? 0
        : request.offset();
  }

  /** Plans one stage, pushing its filter down into the prefetches that search the shards. */
  private QueryStage stage(Prefetch asked) {
    var inner =
        asked.prefetch().stream().map(prefetch -> stage(within(prefetch, asked.filter()))).toList();
    var stage = stage(asked, inner);
    assert stage.limit() == asked.limit() : stage.label() + " has changed its limit";
    assert stage.inner().equals(inner) : stage.label() + " has lost a prefetch";
    return withPrefetchScores && !inner.isEmpty()
        ? new QueryStage.WithPrefetchScores(stage)
        : stage;
  }

  private QueryStage stage(Prefetch asked, List<QueryStage> inner) {
    int limit = asked.limit();
    return switch (asked.query()) {
      case Query.Fuse(var how) ->
          new QueryStage.Fuse(inner, fusion(how), asked.scoreThreshold(), limit);
      case Query.Rrf(var k, var weights) ->
          new QueryStage.Fuse(
              inner,
              new Fusion.ReciprocalRank(
                  k == null ? Fusion.ReciprocalRank.DEFAULT.k() : k,
                  Objects.requireNonNullElse(weights, List.of())),
              asked.scoreThreshold(),
              limit);
      case Query.Dbsf(var weights) ->
          new QueryStage.Fuse(
              inner,
              new Fusion.DistributionBased(Objects.requireNonNullElse(weights, List.of())),
              asked.scoreThreshold(),
              limit);
      case Query.Sample _ when !inner.isEmpty() ->
          new QueryStage.Shuffle(inner, seeds.getAsLong(), limit);
      case null -> asking(asked, inner);
      case Query.Nearest(_, var mmr) -> nearest(asked, inner, mmr);
      case Query.Formula formula -> computed(asked, inner, formula);
      case Query.Rerank(var fields, var scorer) ->
          new QueryStage.Rerank(
              inner, new TextReranker(fields, scorer, asked.scoreThreshold()), limit);
      case Query.Recommend _,
          Query.Discover _,
          Query.Context _,
          Query.RelevanceFeedback _,
          Query.Ordered _,
          Query.Text _,
          Query.Sample _ ->
          asking(asked, inner);
    };
  }

  private QueryStage asking(Prefetch asked, List<QueryStage> inner) {
    var request = request(asked);
    return inner.isEmpty()
        ? new QueryStage.Find(request, asked.limit(), without)
        : new QueryStage.Rescore(inner, request, asked.limit());
  }

  /** Plans a nearest-neighbor search. MMR's candidate limit defaults to the stage's limit. */
  private QueryStage nearest(Prefetch asked, List<QueryStage> inner, @Nullable Mmr mmr) {
    if (mmr == null) {
      return asking(asked, inner);
    }
    var limit = mmr.candidatesLimit();
    int candidates = limit == null ? asked.limit() : Math.clamp(limit, 0, Integer.MAX_VALUE);
    var found = asking(with(asked, asked.prefetch(), asked.filter(), candidates), inner);
    float share = Objects.requireNonNullElse(mmr.diversity(), DEFAULT_DIVERSITY);
    return new QueryStage.Diversify(
        found,
        new MmrReranker(asked.using(), vectors.distance(asked.using()), share),
        asked.limit());
  }

  private static QueryStage computed(Prefetch asked, List<QueryStage> inner, Query.Formula query) {
    var defaults = Payloads.encode(query.defaults());
    // Compile the formula now, so that an invalid one is rejected even without candidates.
    Formula.of(query.expression(), defaults);
    return new QueryStage.Compute(
        inner, query.expression(), defaults, asked.scoreThreshold(), asked.limit());
  }

  private static Fusion fusion(Query.Fusion how) {
    return switch (how) {
      case RRF -> Fusion.ReciprocalRank.DEFAULT;
      case DBSF -> new Fusion.DistributionBased(List.of());
    };
  }

  private ShardQuery request(Prefetch asked) {
    var filter = Objects.requireNonNullElse(asked.filter(), Filter.ALL);
    return switch (asked.query()) {
      case null -> new ShardQuery.ById(filter);
      case Query.Ordered(var order) -> new ShardQuery.Ordered(order, filter);
      case Query.Sample _ -> new ShardQuery.Sampled(seeds.getAsLong(), filter);
      case Query.Nearest(var input, _) -> nearest(asked, value(asked, input), filter);
      case Query.Recommend recommend -> recommend(asked, recommend, filter);
      case Query.Discover(var target, var pairs) ->
          byExamples(
              asked,
              new RecommendQueryVectors.Discover(value(asked, target), pairs(asked, pairs)),
              filter);
      case Query.Context(var pairs) ->
          byExamples(asked, new RecommendQueryVectors.Context(pairs(asked, pairs)), filter);
      case Query.RelevanceFeedback(var target, var feedback, var a, var b, var c) ->
          byExamples(
              asked,
              new RecommendQueryVectors.Feedback(
                  value(asked, target), rated(asked, feedback), a, b, c),
              filter);
      case Query.Text(var text, var k, var b) ->
          new ShardQuery.Ranked(
              new ShardTextSearchRequest(
                  JsonPath.of(asked.using()),
                  text,
                  Objects.requireNonNullElse(k, DEFAULT_K),
                  Objects.requireNonNullElse(b, DEFAULT_B),
                  filter,
                  Objects.requireNonNullElse(asked.params().idfCorpus(), Filter.ALL),
                  asked.scoreThreshold(),
                  asked.limit()));
      case Query.Fuse _, Query.Rrf _, Query.Dbsf _, Query.Formula _, Query.Rerank _ ->
          throw new IllegalStateException("asks no shard: " + asked);
    };
  }

  private ShardQuery recommend(Prefetch asked, Query.Recommend query, Filter filter) {
    var positive = values(asked, query.positive());
    var negative = values(asked, query.negative());
    return switch (query.strategy()) {
      case AVERAGE_VECTOR -> {
        if (positive.isEmpty()) {
          throw RejectedException.badInput(
              "Positive vectors should not be empty with `average` strategy");
        }
        var average = AverageVector.of(positive, negative);
        vectors.check(
            asked.using(), average, "The vector that `average_vector` makes of the examples");
        yield nearest(asked, average, filter);
      }
      case BEST_SCORE ->
          byExamples(asked, new RecommendQueryVectors.BestScore(positive, negative), filter);
      case SUM_SCORES ->
          byExamples(asked, new RecommendQueryVectors.SumScores(positive, negative), filter);
    };
  }

  private static ShardQuery byExamples(
      Prefetch asked, RecommendQueryVectors examples, Filter filter) {
    return new ShardQuery.ByExamples(
        new ShardRecommendRequest(
            asked.using(),
            examples,
            filter,
            asked.params(),
            asked.scoreThreshold(),
            asked.limit()));
  }

  private List<VectorValue> values(Prefetch asked, List<VectorInput> inputs) {
    return inputs.stream().map(input -> value(asked, input)).toList();
  }

  private List<RecommendQueryVectors.Pair> pairs(Prefetch asked, List<Query.ContextPair> pairs) {
    return pairs.stream()
        .map(pair ->
            new RecommendQueryVectors.Pair(
                value(asked, pair.positive()), value(asked, pair.negative())))
        .toList();
  }

  private List<RecommendQueryVectors.Rated> rated(Prefetch asked, List<Query.Feedback> feedback) {
    return feedback.stream()
        .map(item -> new RecommendQueryVectors.Rated(value(asked, item.example()), item.score()))
        .toList();
  }

  private ShardQuery nearest(Prefetch asked, VectorValue vector, Filter filter) {
    // Prefetch results are few, so rescore them exactly.
    var params = asked.prefetch().isEmpty() ? asked.params() : exact(asked.params());
    return new ShardQuery.Nearest(
        new ShardVectorSearchRequest(
            asked.using(), vector, filter, params, asked.scoreThreshold(), asked.limit()),
        vectors.distance(asked.using()).largerIsBetter());
  }

  private static SearchParams exact(SearchParams params) {
    return new SearchParams(
        null, true, false, null, null, params.idfCorpus(), params.maxSparseDims());
  }

  private VectorValue value(Prefetch asked, VectorInput input) {
    var value =
        switch (input) {
          case VectorInput.Raw(var given) -> given;
          case VectorInput.OfPoint(var id) ->
              throw new IllegalArgumentException("the vector of " + id + " was not looked up");
        };
    vectors.check(asked.using(), value, "The query vector");
    return value;
  }

  private static Prefetch within(Prefetch asked, @Nullable Filter outer) {
    return outer == null
        ? asked
        : with(asked, asked.prefetch(), and(outer, asked.filter()), asked.limit());
  }

  private static Prefetch with(
      Prefetch level, List<Prefetch> prefetches, @Nullable Filter filter, int limit) {
    return new Prefetch(
        prefetches,
        level.query(),
        level.using(),
        filter,
        level.params(),
        level.scoreThreshold(),
        limit,
        level.lookupFrom());
  }

  private static Filter and(Filter one, @Nullable Filter other) {
    if (other == null || other.equals(Filter.ALL)) {
      return one;
    }
    return one.equals(Filter.ALL) ? other : one.and(other);
  }
}
