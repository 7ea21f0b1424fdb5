package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.data.query.ExcludedPoints;
import io.sampo.cluster.data.query.QueryPlan;
import io.sampo.cluster.data.query.QueryStage;
import io.sampo.cluster.data.query.QueryValidator;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.runtime.Futures;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.search.QueryVectorValidator;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ReadRound;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Executes the stages of a query: scatters to the shards, merges their results, and loads the
 * payloads and vectors of the top hits. Never blocks.
 *
 * @param seeds supplies seeds for random sampling
 * @param reads the executor for vector scoring outside of shards
 */
record QueryExecutor(RoutingTable routes, LongSupplier seeds, Executor reads) {

  /**
   * A query ready to plan: its input point ids are resolved to vectors and its shards are open.
   *
   * @param without the points that are excluded from the results, such as the input points
   */
  record Prepared(
      QueryRequest request,
      PerQueryShardReaders shards,
      QueryVectorValidator vectors,
      Set<PointAddress> without) {
    /** Returns another query on the same shards, which also excludes the points {@code seen}. */
    Prepared of(QueryRequest other, Set<PointAddress> seen) {
      var excluded = new HashSet<>(without);
      excluded.addAll(seen);
      return new Prepared(other, shards, vectors, excluded);
    }

    PayloadAndVectorSelector selection() {
      return new PayloadAndVectorSelector(request.payload(), request.vectors());
    }
  }

  CompletionStage<ResultPage<List<ScoredPoint>>> query(
      String collection, QueryRequest request, StreamingReadResourceTracker read) {
    return prepare(collection, request, read)
        .thenCompose(prepared ->
            rank(
                plan(prepared),
                QueryPlan.offset(request),
                new RankedHits.Source(prepared.shards(), prepared.selection()),
                read.deadline().loadingAtMost(HitPayloadAndVectorLoader.PAGE_BYTES)))
        .thenCompose(ranking -> HitPayloadAndVectorLoader.respond(ranking, read));
  }

  /** Looks up the vectors that the query refers to. */
  CompletionStage<Prepared> prepare(
      String collection, QueryRequest request, StreamingReadResourceTracker read) {
    var target = routes.of(collection);
    return prepare(target, request, () -> read.pin(target, request.shardKey()));
  }

  /** Validates a query, opens its shards with {@code queried} and fetches its input vectors. */
  CompletionStage<Prepared> prepare(
      CollectionRouting target, QueryRequest request, Supplier<PerQueryShardReaders> queried) {
    QueryValidator.check(request);
    RequestVectorValidator.selected(target.entry().config().params(), request.vectors());
    var shards = queried.get();
    for (var lookup : request.lookups()) {
      InputVectorResolver.lookedUp(routes, lookup);
    }
    return new InputVectorResolver(routes, target, shards.deadline())
        .resolve(request)
        .thenApply(resolved ->
            new Prepared(
                resolved.request(),
                shards,
                new QueryVectorValidator(target.entry().config().params()),
                resolved.own()));
  }

  /** Plans the stages of a query. Fails if its vectors do not match the collection. */
  QueryStage plan(Prepared prepared) {
    return QueryPlan.of(
        prepared.request(), prepared.vectors(), ExcludedPoints.of(prepared.without()), seeds);
  }

  /**
   * Runs a query plan and returns the ranked hits. Hits include payloads and vectors only if those
   * were available without an extra round trip. Temporary memory is released at the end, but the
   * memory of the hits stays reserved.
   */
  CompletionStage<RankedHits> rank(
      QueryStage stage, int offset, RankedHits.Source source, Deadline deadline) {
    var scratch = ChildMemoryReservation.within(deadline.memory());
    var shards = source.shards().with(deadline.reserving(scratch));
    return ReadRound.collect(() -> run(stage, shards, source.selection(), offset))
        .whenComplete((_, _) -> scratch.close())
        .thenApply(hits -> {
          // Copy the hits, because a sublist would keep the whole merged list in memory.
          var kept = List.copyOf(hits.subList(Math.min(offset, hits.size()), hits.size()));
          var ranking = new RankedHits(kept, source);
          deadline.memory().grow(ranking.heapBytes());
          return ranking;
        });
  }

  private CompletionStage<List<ScoredPoint>> run(
      QueryStage stage,
      PerQueryShardReaders outer,
      PayloadAndVectorSelector selection,
      int offset) {
    var deadline = outer.deadline();
    deadline.check();
    var step = deadline.profile().begin(stage.label()).set(ProfileDetail.LIMIT, stage.limit());
    var shards = outer.with(deadline.within(step));
    var hits =
        stage.inner().isEmpty()
            ? run(stage, List.of(), shards, selection, offset)
            : runAll(stage.inner(), shards)
                .thenCompose(lists -> run(stage, lists, shards, selection, offset));
    return hits.whenComplete((found, failure) -> {
      if (found != null) {
        step.set(ProfileDetail.HITS, found.size());
      }
      step.end(failure);
    });
  }

  /** Runs a stage on {@code lists}, the hits of its prefetches. The caller applies the offset. */
  private CompletionStage<List<ScoredPoint>> run(
      QueryStage stage,
      List<List<ScoredPoint>> lists,
      PerQueryShardReaders shards,
      PayloadAndVectorSelector selection,
      int offset) {
    return switch (stage) {
      case QueryStage.Find(var request, var limit, var without) ->
          shards.find(request, limit, offset, without, selection);
      case QueryStage.Rescore(_, var request, var limit) ->
          shards.rescore(lists, request, limit, offset, selection);
      case QueryStage.Fuse fuse -> CompletableFuture.completedFuture(fuse.merge(lists));
      case QueryStage.Compute compute -> shards.compute(lists, compute);
      case QueryStage.Diversify(var candidates, var diversity, var limit) -> {
        var vector = new VectorSelector.Named(List.of(diversity.using()));
        var compared = new PayloadAndVectorSelector(PayloadSelector.NONE, vector);
        yield run(candidates, lists, shards, compared, 0)
            .thenCompose(hits ->
                HitPayloadAndVectorLoader.all(
                    new RankedHits(hits, new RankedHits.Source(shards, compared)),
                    shards.deadline()))
            .thenApplyAsync(
                hits -> diversity.choose(hits, limit, shards.deadline()),
                shards.deadline().followingUp(reads))
            .thenApply(hits -> hits.stream().map(ScoredPoint::bare).toList());
      }
      case QueryStage.Rerank(_, var reranker, var limit) -> {
        var texts =
            new RankedHits.Source(
                shards, new PayloadAndVectorSelector(reranker.payload(), VectorSelector.NONE));
        var deadline = shards.deadline();
        yield HitPayloadAndVectorLoader.all(
                new RankedHits(reranker.candidates(lists, deadline), texts), deadline)
            .thenCompose(hits -> reranker.choose(hits, limit, deadline));
      }
      case QueryStage.Shuffle shuffle -> CompletableFuture.completedFuture(shuffle.choose(lists));
      case QueryStage.WithPrefetchScores scores ->
          run(scores.stage(), lists, shards, selection, offset)
              .thenApply(hits -> scores.annotate(hits, lists, shards.deadline()));
    };
  }

  /** Runs prefetch stages, which need only ids and scores. */
  private CompletionStage<List<List<ScoredPoint>>> runAll(
      List<QueryStage> stages, PerQueryShardReaders shards) {
    var deadline = shards.deadline();
    return Futures.results(
            stages.stream()
                .map(stage -> run(stage, shards, PayloadAndVectorSelector.NONE, 0))
                .toList())
        .thenApply(lists -> {
          // Reserve memory for the enclosing query stage, which copies every prefetched hit.
          deadline.check();
          deadline
              .memory()
              .grow(
                  lists.stream().mapToLong(List::size).sum()
                      * ResultHeapSizeEstimator.RANKED_HIT_BYTES);
          return lists;
        });
  }
}
