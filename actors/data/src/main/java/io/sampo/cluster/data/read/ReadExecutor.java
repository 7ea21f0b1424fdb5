package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.runtime.SharedTimer;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.scheduling.ReadTicket;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs a client's read on local or remote shards, and returns it in pages or whole. Never blocks.
 */
public final class ReadExecutor {
  /** The number of points fetched at a time while a scroll in id order is streamed. */
  private static final int SCROLL_STEP = 500;

  private final RoutingTable routes;
  private final ReadRetrier retrier;
  private final SharedTimer ticker;
  private final RetrieveAndScrollExecutor records;
  private final QueryExecutor queries;
  private final GroupQueryExecutor grouped;
  private final FacetAndDistanceMatrixExecutor aggregations;
  private final Duration searchTimeout;

  /**
   * How one read runs.
   *
   * @param operation its name in the error of a timeout
   * @param retriesItself true if it repeats each of its steps with the {@link ReadRetrier}
   * @param start loads its first page
   * @param join loads the later pages and concatenates all
   */
  private record Plan<R>(
      String operation,
      boolean retriesItself,
      Function<StreamingReadResourceTracker, CompletionStage<ResultPage<R>>> start,
      BiFunction<ResultPage<R>, Reservation, CompletionStage<R>> join) {}

  /**
   * Creates the executor over a routing table.
   *
   * @param seeds supplies seeds for random sampling
   * @param reads the executor for vector scoring outside of shards
   * @param searchTimeout the timeout of a read that names none
   */
  public ReadExecutor(
      RoutingTable routes,
      ReadRetrier retrier,
      LongSupplier seeds,
      Executor reads,
      Duration searchTimeout) {
    this.routes = routes;
    this.retrier = retrier;
    this.ticker = new SharedTimer(retrier.scheduler(), StreamingReadResourceTracker.TICK);
    this.records = new RetrieveAndScrollExecutor(routes, retrier);
    this.queries = new QueryExecutor(routes, seeds, reads);
    this.grouped = new GroupQueryExecutor(queries, records);
    this.aggregations = new FacetAndDistanceMatrixExecutor(routes, seeds, reads);
    this.searchTimeout = searchTimeout;
  }

  /** The client has seen no page yet, so the read can start again during a later one. */
  public <R> CompletionStage<R> read(String collection, PointRead<R> request, ReadOptions options) {
    var ticket = ticket(collection, request, options);
    var plan = plan(collection, request, Integer.MAX_VALUE);
    var read =
        new StreamingReadResourceTracker(
            options, deadline(plan.operation(), options, ticket), false, ticker);
    Supplier<CompletionStage<R>> whole =
        read.attempts(attempt ->
            plan.start()
                .apply(attempt)
                .thenCompose(first -> plan.join().apply(first, options.context().memory())));
    return retrier.read(collection, whole).whenComplete((_, _) -> read.end());
  }

  public <R> CompletionStage<ResultPage<R>> readPages(
      String collection, PointRead<R> request, ReadOptions options) {
    var ticket = ticket(collection, request, options);
    var plan = plan(collection, request, SCROLL_STEP);
    var read =
        new StreamingReadResourceTracker(
            options, deadline(plan.operation(), options, ticket), true, ticker);
    var first = read.attempts(plan.start());
    return (plan.retriesItself() ? first.get() : retrier.pages(collection, first))
        .thenCompose(read::stream)
        .whenComplete((page, _) -> read.endIfLast(page));
  }

  @SuppressWarnings("unchecked") // the type of the request determines R
  private <R> Plan<R> plan(String collection, PointRead<R> request, int scrollStep) {
    Plan<?> plan =
        switch (request) {
          case PointRead.Retrieve retrieve ->
              new Plan<>(
                  "Retrieve",
                  true,
                  read -> records.retrieve(collection, retrieve, read),
                  ResultPageConcatenator::records);
          case PointRead.Scroll scroll ->
              new Plan<>(
                  "Scroll",
                  true,
                  read -> records.scroll(collection, scroll, read, scrollStep),
                  ResultPageConcatenator::scroll);
          case QueryRequest query ->
              new Plan<>(
                  "Query",
                  false,
                  read -> queries.query(collection, query, read),
                  ResultPageConcatenator::hits);
          case QueryBatchRequest batch ->
              new Plan<>(
                  "Query",
                  false,
                  read ->
                      new QueryBatch(queries, routes.of(collection), batch.onError(), read)
                          .run(batch.queries()),
                  ResultPageConcatenator::batch);
          case GroupRequest groups ->
              new Plan<>(
                  "Query",
                  false,
                  read -> grouped.query(collection, groups, read),
                  ResultPageConcatenator::groups);
          case MatrixRequest matrix ->
              new Plan<>(
                  "Query",
                  false,
                  read -> aggregations.matrix(collection, matrix, read),
                  ResultPageConcatenator::matrix);
          case FacetRequest facet ->
              onePage("Facet", read -> aggregations.facet(collection, facet, read));
          case PointRead.Count count -> onePage("Count", read -> count(collection, count, read));
        };
    return (Plan<R>) plan;
  }

  private static <R> Plan<R> onePage(
      String operation, Function<StreamingReadResourceTracker, CompletionStage<R>> result) {
    return new Plan<>(
        operation,
        false,
        read -> result.apply(read).thenApply(ResultPage::of),
        (page, _) -> CompletableFuture.completedFuture(page.content()));
  }

  /** Each attempt of a count has the whole timeout. */
  private CompletionStage<Long> count(
      String collection, PointRead.Count request, StreamingReadResourceTracker read) {
    var options = read.options();
    var filter = Objects.requireNonNullElse(request.filter(), Filter.ALL);
    return ScatterGather.over(routes.of(collection).readers(request.shardKey(), options), options)
        .count(filter, request.exact(), deadline("Count", options, read.deadline().ticket()));
  }

  /** A read of a collection that does not exist fails before it needs a turn. */
  private ReadTicket ticket(String collection, PointRead<?> request, ReadOptions options) {
    var entry = routes.find(collection).orElse(null);
    if (entry == null) {
      return ReadTicket.INTERNAL;
    }
    var rights = options.context().rights();
    return ReadTicket.ofClient(entry.uuid(), ReadTenant.of(collection, entry, request, rights));
  }

  private Deadline deadline(String operation, ReadOptions options, ReadTicket ticket) {
    var context = options.context();
    return Deadline.in(operation, Objects.requireNonNullElse(options.timeout(), searchTimeout))
        .chargedTo(context.usage())
        .reserving(context.memory())
        .within(context.profile())
        .scheduledAs(ticket);
  }
}
