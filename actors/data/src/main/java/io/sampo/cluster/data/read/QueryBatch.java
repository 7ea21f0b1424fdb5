package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryError;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.data.query.QueryPlan;
import io.sampo.cluster.data.query.QueryStage;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ReadRound;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a batch of queries a few at a time, so that memory use does not depend on the batch size.
 * All queries are validated before the first one runs. If too many hits are waiting to be sent to
 * the client, the remaining queries are delayed. Never blocks.
 */
final class QueryBatch {
  /**
   * Limits the concurrency within a batch: the sum of the result limits of the queries that run at
   * the same time.
   */
  private static final long MAX_WAVE_HITS = 50_000;

  /** No more queries of a batch start while this many hits wait for their payloads and vectors. */
  private static final long MAX_WAITING_HITS = 100_000;

  /**
   * The estimated heap size of one query's error and its copy in the response, excluding the
   * message text.
   */
  private static final long ERROR_BYTES = 400;

  private final QueryExecutor queries;
  private final CollectionRouting target;
  private final QueryBatchRequest.OnError onError;
  private final StreamingReadResourceTracker read;
  private final Executor reads;

  private final Map<@Nullable ShardKeySelector, PerQueryShardReaders> shards = new HashMap<>();

  /**
   * Caches one source of payloads and vectors for each combination of shards and selector. Queries
   * with the same source have their hits' payloads and vectors loaded together.
   */
  private final IdentityHashMap<
          PerQueryShardReaders, Map<PayloadAndVectorSelector, RankedHits.Source>>
      sources = new IdentityHashMap<>();

  /** The plan of each query in the batch; empty for a query that has already failed. */
  private final List<Optional<Planned>> planned = new ArrayList<>();

  /** By index, the errors of the queries without which the batch has continued. */
  private final Map<Integer, QueryError> errors = new ConcurrentHashMap<>();

  /** The index of the first query that has not started. */
  private int next;

  private record Planned(QueryStage stage, int offset, RankedHits.Source source) {
    long maxHits() {
      return stage.totalLimit() * Math.max(1, source.shards().all().sources().size());
    }
  }

  QueryBatch(
      QueryExecutor queries,
      CollectionRouting target,
      QueryBatchRequest.OnError onError,
      StreamingReadResourceTracker read) {
    this.queries = queries;
    this.target = target;
    this.read = read;
    this.onError = onError;
    reads = read.deadline().followingUp(queries.reads());
  }

  /** Starts the batch and returns its first page. The results are in the order of the queries. */
  CompletionStage<ResultPage<GroupOrBatchResultPage<QueryResult>>> run(
      List<QueryRequest> requests) {
    var deadline = read.deadline();
    var plans = new ArrayList<CompletionStage<Optional<Planned>>>();
    for (var request : requests) {
      deadline.check();
      Supplier<PerQueryShardReaders> queried =
          () ->
              shards.computeIfAbsent(
                  request.shardKey(), key -> read.pin(target, target.readers(key), read.options()));
      plans.add(
          attempt(
              plans.size(), () -> queries.prepare(target, request, queried).thenApply(this::plan)));
    }
    return Futures.results(plans).thenAccept(planned::addAll).thenCompose(_ -> pages());
  }

  private Planned plan(QueryExecutor.Prepared query) {
    read.deadline().check();
    return new Planned(queries.plan(query), QueryPlan.offset(query.request()), source(query));
  }

  private synchronized RankedHits.Source source(QueryExecutor.Prepared query) {
    return sources
        .computeIfAbsent(query.shards(), _ -> new HashMap<>())
        .computeIfAbsent(
            query.selection(), selection -> new RankedHits.Source(query.shards(), selection));
  }

  private CompletionStage<ResultPage<GroupOrBatchResultPage<QueryResult>>> pages() {
    int start = next;
    var part = read.part();
    return CompletableFuture.completedFuture(part.deadline())
        .thenCompose(deadline -> rank(new ArrayList<>(), 0, deadline))
        .thenCompose(rankings -> HitPayloadAndVectorLoader.respond(rankings, part))
        .thenApply(first -> {
          var page = first.map(slices -> results(start + slices.first(), slices.lists()));
          return next == planned.size()
              ? page
              : page.followedBy(() -> {
                part.close();
                shards.values().forEach(PerQueryShardReaders::unpin);
                return pages();
              });
        });
  }

  /**
   * Runs the next queries of the batch, and appends their results to {@code rankings}. {@code hits}
   * is the number of hits already in that list.
   */
  private CompletionStage<List<RankedHits>> rank(
      List<RankedHits> rankings, long hits, Deadline deadline) {
    var share =
        deadline.loadingAtMost(HitPayloadAndVectorLoader.PAGE_BYTES / Math.max(1, planned.size()));
    return Futures.results(ReadRound.collect(() -> startWave(share)))
        .thenCompose(ranked -> {
          rankings.addAll(ranked);
          long total = hits + ranked.stream().mapToLong(one -> one.hits().size()).sum();
          var done = CompletableFuture.completedFuture(rankings);
          return next == planned.size() || total >= MAX_WAITING_HITS
              ? done
              : done.thenComposeAsync(_ -> rank(rankings, total, deadline), reads);
        });
  }

  private List<CompletionStage<RankedHits>> startWave(Deadline deadline) {
    var wave = new ArrayList<CompletionStage<RankedHits>>();
    for (long size = 0; next < planned.size(); next++) {
      size += Math.min(planned.get(next).map(Planned::maxHits).orElse(0L), MAX_WAVE_HITS);
      if (size > MAX_WAVE_HITS) {
        break;
      }
      wave.add(rank(next, deadline));
    }
    return wave;
  }

  private CompletionStage<RankedHits> rank(int index, Deadline deadline) {
    return planned
        .get(index)
        .map(query ->
            attempt(
                index, () -> queries.rank(query.stage(), query.offset(), query.source(), deadline)))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
        .thenApply(hits -> hits.orElseGet(() -> noHits(deadline)));
  }

  private RankedHits noHits(Deadline deadline) {
    var shards = new PerQueryShardReaders(target, new ScatterGather(List.of()), deadline);
    return new RankedHits(List.of(), new RankedHits.Source(shards, PayloadAndVectorSelector.NONE));
  }

  /**
   * Runs one step of the query at {@code index}. If the step fails and the batch may continue
   * without this query, records the error and returns empty.
   */
  private <T> CompletionStage<Optional<T>> attempt(int index, Supplier<CompletionStage<T>> step) {
    if (onError == QueryBatchRequest.OnError.FAIL_BATCH) {
      return step.get().thenApply(Optional::of);
    }
    return CompletableFuture.completedFuture(step)
        .thenCompose(Supplier::get)
        .thenApply(Optional::of)
        .exceptionally(failure -> {
          var cause = Futures.cause(failure);
          var error = ofQuery(cause).orElseThrow(() -> new CompletionException(cause));
          read.deadline().memory().grow(ERROR_BYTES + 2L * error.message().length());
          errors.put(index, error);
          return Optional.empty();
        });
  }

  /**
   * Converts a failure caused by the query itself, such as bad input, to a per-query error. Returns
   * empty for other failures, such as a timeout or an unavailable shard.
   */
  private static Optional<QueryError> ofQuery(Throwable failure) {
    if (!(failure instanceof RejectedException rejected)) {
      return Optional.empty();
    }
    var rejection = rejected.rejection();
    if (rejection instanceof Rejection.NotFound(var what)) {
      return Optional.of(
          failure instanceof PointNotFoundException point
              ? new QueryError(QueryError.Code.POINT_NOT_FOUND, what, point.id())
              : new QueryError(QueryError.Code.NOT_FOUND, what, null));
    }
    return rejection instanceof Rejection.BadInput || rejection instanceof Rejection.BadRequest
        ? Optional.of(new QueryError(QueryError.Code.BAD_REQUEST, rejection.text(), null))
        : Optional.empty();
  }

  /**
   * Pairs each query's hits in a page with that query's error, if any. {@code first} is the batch
   * index of the page's first query.
   */
  private GroupOrBatchResultPage<QueryResult> results(
      int first, GroupOrBatchResultPage<List<ScoredPoint>> page) {
    var results = new ArrayList<QueryResult>(page.items().size());
    for (var hits : page.items()) {
      results.add(new QueryResult(hits, errors.get(first + results.size())));
    }
    return new GroupOrBatchResultPage<>(results, page.continues());
  }
}
