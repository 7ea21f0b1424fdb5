package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PrefetchResult;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One step of a query plan. Leaf stages search the shards. Outer stages work on the merged results
 * of all shards, so the result does not depend on the number of shards.
 */
public sealed interface QueryStage {
  /** Returns the maximum number of hits that this stage returns. */
  int limit();

  /** Returns the stages of the prefetches, in request order. */
  List<QueryStage> inner();

  /** Returns the sum of the limits of this stage and all its nested stages. */
  default long totalLimit() {
    return switch (this) {
      case Diversify(var candidates, _, var limit) -> limit + candidates.totalLimit();
      case WithPrefetchScores(var stage) -> stage.totalLimit();
      case Find _, Rescore _, Fuse _, Compute _, Rerank _, Shuffle _ ->
          limit() + inner().stream().mapToLong(QueryStage::totalLimit).sum();
    };
  }

  /** Returns the name of this stage in a profile. */
  default String label() {
    return switch (this) {
      case Find(var request, _, _) -> request.label();
      case Rescore _ -> "rescore";
      case Fuse _ -> "fusion";
      case Compute _ -> "formula";
      case Rerank _ -> "rerank";
      case Diversify _ -> "mmr";
      case Shuffle _ -> "sample";
      case WithPrefetchScores(var stage) -> stage.label();
    };
  }

  /**
   * Returns true if this stage computes real scores. Otherwise its hits carry placeholder scores.
   */
  default boolean isScored() {
    return switch (this) {
      case Find(var request, _, _) -> request.isScored();
      case Rescore(_, var request, _) -> request.isScored();
      case WithPrefetchScores(var stage) -> stage.isScored();
      case Fuse _, Compute _, Rerank _, Diversify _ -> true;
      case Shuffle _ -> false;
    };
  }

  /** Returns the best-first comparator. In an unordered stage, all hits compare equal. */
  default Comparator<ScoredPoint> order() {
    return switch (this) {
      case Find(var request, _, _) -> ShardResultMerger.order(request);
      case Rescore(_, var call, _) -> ShardResultMerger.order(call);
      case Fuse _, Compute _, Rerank _ -> ScoredPoint.bestFirst(true);
      case Diversify _, Shuffle _ -> (_, _) -> 0;
      case WithPrefetchScores(var stage) -> stage.order();
    };
  }

  /** A leaf stage that searches all selected shards. */
  record Find(ShardQuery request, int limit, ExcludedPoints without) implements QueryStage {
    @Override
    public List<QueryStage> inner() {
      return List.of();
    }
  }

  /** Rescores the prefetch results with another query. */
  record Rescore(List<QueryStage> inner, ShardQuery request, int limit) implements QueryStage {}

  /** Fuses the prefetch results and drops hits that score below {@code scoreThreshold}. */
  record Fuse(List<QueryStage> inner, Fusion fusion, @Nullable Float scoreThreshold, int limit)
      implements QueryStage {
    /** Fuses the prefetch results, which must be in the order of the inner stages. */
    public List<ScoredPoint> merge(List<List<ScoredPoint>> lists) {
      return fusion.merge(lists).stream()
          .filter(hit -> scoreThreshold == null || hit.score() >= scoreThreshold)
          .limit(limit)
          .toList();
    }
  }

  /**
   * Rescores the prefetch results with a formula.
   *
   * @param defaults default values by variable name
   * @param scoreThreshold hits with lower scores are dropped
   */
  record Compute(
      List<QueryStage> inner,
      Expression formula,
      Payload defaults,
      @Nullable Float scoreThreshold,
      int limit)
      implements QueryStage {}

  /** Reranks candidates by maximal marginal relevance. */
  record Diversify(QueryStage candidates, MmrReranker diversity, int limit) implements QueryStage {
    @Override
    public List<QueryStage> inner() {
      return candidates.inner();
    }
  }

  /** Reranks the prefetch results with a model. */
  record Rerank(List<QueryStage> inner, TextReranker reranker, int limit) implements QueryStage {
    /** A model takes milliseconds for each candidate, and providers charge for each. */
    public static final int MAX_CANDIDATES = 1000;

    public Rerank {
      long candidates = inner.stream().mapToLong(QueryStage::limit).sum();
      if (candidates > MAX_CANDIDATES) {
        throw RejectedException.badInput(
            "Reranking takes at most %d candidates, but its prefetches return up to %d"
                .formatted(MAX_CANDIDATES, candidates));
      }
    }
  }

  /** Draws a random sample from the prefetch results, determined only by the seed. */
  record Shuffle(List<QueryStage> inner, long seed, int limit) implements QueryStage {
    /** Samples the prefetch results. */
    public List<ScoredPoint> choose(List<List<ScoredPoint>> lists) {
      return ShardResultMerger.sampled(lists, seed, limit).stream()
          .map(hit -> ScoredPoint.unscored(hit.id()).of(hit.shardKey()))
          .toList();
    }
  }

  /** Runs a stage and annotates each hit with how that point scored in each prefetch. */
  record WithPrefetchScores(QueryStage stage) implements QueryStage {
    @Override
    public int limit() {
      return stage.limit();
    }

    @Override
    public List<QueryStage> inner() {
      return stage.inner();
    }

    /**
     * Returns the hits, each annotated with how that point scored in each prefetch. {@code lists}
     * holds one hit list per prefetch.
     */
    public List<ScoredPoint> annotate(
        List<ScoredPoint> hits, List<List<ScoredPoint>> lists, Deadline deadline) {
      deadline
          .memory()
          .grow(
              hits.size()
                  * (ResultHeapSizeEstimator.RANKED_HIT_BYTES
                      + lists.size() * ResultHeapSizeEstimator.PREFETCH_RESULT_BYTES));
      var results = HashMap.<PointAddress, List<PrefetchResult>>newHashMap(hits.size());
      hits.forEach(hit ->
          results.put(
              PointAddress.of(hit),
              new ArrayList<>(Collections.nCopies(lists.size(), PrefetchResult.MISS))));
      for (int i = 0; i < lists.size(); i++) {
        deadline.check();
        boolean isScored = inner().get(i).isScored();
        for (var hit : lists.get(i)) {
          var ofPoint = results.get(PointAddress.of(hit));
          if (ofPoint != null) {
            ofPoint.set(
                i,
                new PrefetchResult(
                    true,
                    isScored ? hit.score() : null,
                    Objects.requireNonNullElse(hit.prefetch(), List.of())));
          }
        }
      }
      return hits.stream().map(hit -> hit.withPrefetch(results.get(PointAddress.of(hit)))).toList();
    }
  }
}
