package io.sampo.cluster.data.collection.read;

import io.sampo.cluster.data.collection.api.GroupOrBatchPage;
import io.sampo.cluster.data.collection.api.ResultPage;
import io.sampo.cluster.data.collection.routing.CollectionRoutes;
import io.sampo.cluster.data.query.QueryPlan;
import io.sampo.cluster.data.query.QueryStage;
import io.sampo.storage.memory.ChildReservation;
import io.sampo.storage.model.QueryRequest;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.shard.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a batch of queries in waves, so that its memory does not grow with its length. All queries
 * are validated before the first one runs. Once enough hits are ranked, further queries wait until
 * the pages of those hits have been consumed. Never blocks.
 */
final class QueryBatch {
  /** A batch's queries run concurrently only while they can return at most this many hits. */
  private static final long MAX_WAVE_HITS = 50_000;

  /** No more queries of a batch start while this many hits wait for their payloads and vectors. */
  private static final long MAX_WAITING_HITS = 100_000;

  private final QueryExecutor queries;
  private final List<Planned> planned;
  private final PagedRead read;
  private final Executor reads;

  /** The index of the first query that has not started. */
  private int next;

  private record Planned(QueryStage stage, int offset, RankedHits.Source source) {
    long maxHits() {
      return stage.totalLimit() * Math.max(1, source.shards().all().sources().size());
    }
  }

  private QueryBatch(QueryExecutor queries, List<Planned> planned, PagedRead read, Executor reads) {
    this.queries = queries;
    this.planned = planned;
    this.read = read;
    this.reads = reads;
  }

  /** Starts the batch and returns its first page. Queries that must wait run on {@code reads}. */
  static CompletionStage<ResultPage<GroupOrBatchPage<List<ScoredPoint>>>> run(
      QueryExecutor queries,
      CollectionRoutes target,
      List<QueryRequest> requests,
      ReadOptions options,
      PagedRead read,
      Executor reads) {
    var deadline = read.deadline();
    var shards = new HashMap<@Nullable ShardKeySelector, QueriedShards>();
    var prepared = new ArrayList<CompletionStage<QueryExecutor.Prepared>>();
    for (var request : requests) {
      deadline.check();
      prepared.add(
          queries.prepare(
              target,
              request,
              options,
              () ->
                  shards.computeIfAbsent(
                      request.shardKey(),
                      key ->
                          new QueriedShards(
                              target,
                              ScatterGather.over(target.readers(key), options),
                              deadline))));
    }
    return QueryExecutor.all(prepared)
        .thenCompose(
            all -> new QueryBatch(queries, plan(queries, all, deadline), read, reads).pages());
  }

  private static List<Planned> plan(
      QueryExecutor queries, List<QueryExecutor.Prepared> all, Deadline deadline) {
    var sources =
        new IdentityHashMap<QueriedShards, Map<PayloadAndVectorSelector, RankedHits.Source>>();
    var planned = new ArrayList<Planned>(all.size());
    for (var query : all) {
      deadline.check();
      var source =
          sources
              .computeIfAbsent(query.shards(), _ -> new HashMap<>())
              .computeIfAbsent(
                  query.selection(), selection -> new RankedHits.Source(query.shards(), selection));
      planned.add(new Planned(queries.plan(query), QueryPlan.offset(query.request()), source));
    }
    return planned;
  }

  private CompletionStage<ResultPage<GroupOrBatchPage<List<ScoredPoint>>>> pages() {
    var memory = ChildReservation.within(read.deadline().memory());
    Supplier<Deadline> deadlines = () -> read.deadline().reserving(memory);
    return CompletableFuture.completedFuture(deadlines.get())
        .thenCompose(deadline -> rank(new ArrayList<>(), 0, deadline))
        .thenCompose(rankings -> HitLoader.pages(rankings, deadlines))
        .thenApply(
            first -> {
              var page = first.map(HitLoader.Slices::lists);
              return next == planned.size()
                  ? page
                  : page.followedBy(
                      () -> {
                        memory.close();
                        return pages();
                      });
            });
  }

  /** Runs more queries and appends to {@code rankings}, which has {@code hits} hits so far. */
  private CompletionStage<List<RankedHits>> rank(
      List<RankedHits> rankings, long hits, Deadline deadline) {
    var share = deadline.loadingAtMost(HitLoader.PAGE_BYTES / Math.max(1, planned.size()));
    var wave = new ArrayList<CompletionStage<RankedHits>>();
    for (long size = 0; next < planned.size(); next++) {
      var query = planned.get(next);
      size += Math.min(query.maxHits(), MAX_WAVE_HITS);
      if (size > MAX_WAVE_HITS) {
        break;
      }
      wave.add(queries.rank(query.stage(), query.offset(), query.source(), share));
    }
    return QueryExecutor.all(wave)
        .thenCompose(
            ranked -> {
              rankings.addAll(ranked);
              long total = hits + ranked.stream().mapToLong(one -> one.hits().size()).sum();
              var done = CompletableFuture.completedFuture(rankings);
              return next == planned.size() || total >= MAX_WAITING_HITS
                  ? done
                  : done.thenComposeAsync(_ -> rank(rankings, total, deadline), reads);
            });
  }
}
