package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.read.EditedPointsCheck;
import io.sampo.cluster.data.read.FacetAndDistanceMatrixExecutor;
import io.sampo.cluster.data.read.GroupQueryExecutor;
import io.sampo.cluster.data.read.QueryExecutor;
import io.sampo.cluster.data.read.RequestVectorValidator;
import io.sampo.cluster.data.read.ReshardingReadRetrier;
import io.sampo.cluster.data.read.ResultPageConcatenator;
import io.sampo.cluster.data.read.RetrieveAndScrollExecutor;
import io.sampo.cluster.data.read.ScatterGather;
import io.sampo.cluster.data.read.StreamingReadResourceTracker;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.UpdateSelections;
import io.sampo.cluster.data.strict.PointCountAndBytes;
import io.sampo.cluster.data.write.ChangeRequirement;
import io.sampo.cluster.data.write.RepetitionExemption;
import io.sampo.cluster.data.write.RepetitionFinder;
import io.sampo.cluster.data.write.ShardUpdateDispatcher;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.actor.WriteBackpressure;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements the points API by routing each request to local or remote shards. */
public final class RoutingPointsApi implements PointsApi {
  /** The number of points fetched at a time while a scroll in id order is streamed. */
  private static final int SCROLL_STEP = 500;

  private final RoutingTable routes;
  private final RepetitionFinder repetitions;
  private final WriteBackpressure backlog;
  private final ShardUpdateDispatcher updates;
  private final ReshardingReadRetrier reshardingRetrier;
  private final RetrieveAndScrollExecutor records;
  private final EditedPointsCheck edited;
  private final QueryExecutor queries;
  private final GroupQueryExecutor grouped;
  private final FacetAndDistanceMatrixExecutor aggregations;
  private final Duration searchTimeout;

  /**
   * Creates the API over a routing table.
   *
   * @param seeds supplies seeds for random sampling
   * @param reads the executor for vector scoring outside of shards
   */
  RoutingPointsApi(
      RoutingTable routes,
      RepetitionFinder repetitions,
      WriteBackpressure backlog,
      ClusterMembershipView peers,
      LongSupplier seeds,
      Executor reads,
      Duration searchTimeout) {
    this.routes = routes;
    this.repetitions = repetitions;
    this.backlog = backlog;
    this.updates = new ShardUpdateDispatcher(routes, SystemScheduler.INSTANCE);
    this.reshardingRetrier = new ReshardingReadRetrier(routes, peers, SystemScheduler.INSTANCE);
    this.records = new RetrieveAndScrollExecutor(routes, reshardingRetrier);
    this.edited = new EditedPointsCheck(routes, reshardingRetrier);
    this.queries = new QueryExecutor(routes, seeds, reads);
    this.grouped = new GroupQueryExecutor(queries, records);
    this.aggregations = new FacetAndDistanceMatrixExecutor(routes, seeds, reads);
    this.searchTimeout = searchTimeout;
  }

  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, WriteOptions options) {
    var requests = List.of(request);
    return admit(collection, options)
        .thenCompose(_ -> write(collection, request, options))
        .thenApply(result -> ChangeRequirement.check(requests, 0, options, result));
  }

  /**
   * Waits until write backpressure allows the request. The check runs once for a whole batch, so
   * that backpressure never rejects a partly written batch.
   */
  private CompletionStage<Void> admit(String collection, WriteOptions options) {
    return catchingRejection(
        () -> {
          var uuid = routes.of(collection).entry().uuid();
          return backlog.admit(uuid, options.timeout());
        });
  }

  private CompletionStage<UpdateResult> write(
      String collection, UpdateRequest request, WriteOptions options) {
    return catchingRejection(
        () -> {
          var target = routes.of(collection);
          var rings = target.writers(request.shardKey());
          var admission =
              new RepetitionExemption(
                  options.idempotencyKey(),
                  key -> repetitions.isRepeated(collection, key, request));
          var written =
              checkVectors(admission, target.entry(), request)
                  .thenCompose(
                      _ -> {
                        if (options.usage() != null) {
                          PointCountAndBytes.charge(request, options.usage());
                        }
                        return updates.write(target, rings, request, options);
                      });
          return UpdateSelections.editsSeveralKeys(request)
              ? written.thenCompose(result -> checkEdited(target.entry(), request, result))
              : written;
        });
  }

  /** A repetition passes even if its vector has been deleted since the first attempt. */
  private static CompletionStage<?> checkVectors(
      RepetitionExemption admission, CollectionEntry entry, UpdateRequest request) {
    return admission.check(
        () -> {
          RequestVectorValidator.writable(entry.config().params(), request);
          return CompletableFuture.completedStage(null);
        });
  }

  /** Reports a missing point in the cases in which a shard does for a single shard key. */
  private CompletionStage<UpdateResult> checkEdited(
      CollectionEntry entry, UpdateRequest edit, UpdateResult result) {
    return result.status() == UpdateResult.Status.COMPLETED
            || entry.config().settings().isLinearizable()
        ? edited
            .run(entry.name(), edit, deadline("Retrieve", ReadOptions.DEFAULT))
            .thenApply(_ -> result)
        : CompletableFuture.completedStage(result);
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, WriteOptions options) {
    CompletionStage<List<UpdateResult>> done =
        requests.isEmpty()
            ? CompletableFuture.completedStage(List.of())
            : admit(collection, options)
                .thenCompose(_ -> claimKey(collection, requests, options))
                .thenApply(_ -> new ArrayList<>());
    for (int i = 0; i < requests.size(); i++) {
      int index = i;
      done =
          done.thenCompose(
              results ->
                  write(
                          collection,
                          requests.get(index),
                          RequestHeaders.forOperation(options, index))
                      .thenApply(
                          result -> {
                            results.add(ChangeRequirement.check(requests, index, options, result));
                            return results;
                          }));
    }
    return done;
  }

  /** Reserves the idempotency key for this batch, unless its first operation is invalid. */
  private CompletionStage<?> claimKey(
      String collection, List<UpdateRequest> batch, WriteOptions options) {
    var key = options.idempotencyKey();
    if (key == null) {
      return CompletableFuture.completedStage(null);
    }
    var target = routes.of(collection);
    var admission =
        new RepetitionExemption(
            key, given -> repetitions.isRepeatedBatch(collection, given, batch));
    return checkVectors(admission, target.entry(), batch.getFirst())
        .thenCompose(_ -> updates.claimKey(target, key, batch, options));
  }

  @Override
  public CompletionStage<List<PointRecord>> retrieve(
      String collection, PointRead.Retrieve request, ReadOptions options) {
    return records
        .retrieve(collection, request, options, begin("Retrieve", options))
        .thenCompose(page -> ResultPageConcatenator.records(page, options.memory()));
  }

  @Override
  public CompletionStage<ResultPage<List<PointRecord>>> retrievePages(
      String collection, PointRead.Retrieve request, ReadOptions options) {
    var read = begin("Retrieve", options);
    return records.retrieve(collection, request, options, read).thenCompose(read::stream);
  }

  @Override
  public CompletionStage<ScrollPage> scroll(
      String collection, PointRead.Scroll request, ReadOptions options) {
    return records
        .scroll(collection, request, options, begin("Scroll", options), Integer.MAX_VALUE)
        .thenCompose(page -> ResultPageConcatenator.scroll(page, options.memory()));
  }

  @Override
  public CompletionStage<ResultPage<ScrollPage>> scrollPages(
      String collection, PointRead.Scroll request, ReadOptions options) {
    var read = begin("Scroll", options);
    return records
        .scroll(collection, request, options, read, SCROLL_STEP)
        .thenCompose(read::stream);
  }

  @Override
  public CompletionStage<Long> count(
      String collection, PointRead.Count request, ReadOptions options) {
    return reshardingRetrier.read(
        collection,
        () ->
            ScatterGather.over(routes.of(collection).readers(request.shardKey(), options), options)
                .ask(
                    _ -> new ShardReadRequest.Count(filter(request.filter()), request.exact()),
                    (_, count) -> count,
                    deadline("Count", options))
                .thenApply(counts -> counts.stream().mapToLong(Long::longValue).sum()));
  }

  @Override
  public CompletionStage<List<ScoredPoint>> query(
      String collection, QueryRequest request, ReadOptions options) {
    var read = begin("Query", options);
    return reshardingRetrier.read(
        collection,
        () ->
            queries
                .query(collection, request, options, read)
                .thenCompose(page -> ResultPageConcatenator.hits(page, options.memory())));
  }

  @Override
  public CompletionStage<ResultPage<List<ScoredPoint>>> queryPages(
      String collection, QueryRequest request, ReadOptions options) {
    return stream(collection, options, read -> queries.query(collection, request, options, read));
  }

  @Override
  public CompletionStage<List<PointGroup>> queryGroups(
      String collection, GroupRequest request, ReadOptions options) {
    var read = begin("Query", options);
    return reshardingRetrier.read(
        collection,
        () ->
            grouped
                .query(collection, request, options, read)
                .thenCompose(page -> ResultPageConcatenator.groups(page, options.memory())));
  }

  @Override
  public CompletionStage<ResultPage<GroupOrBatchResultPage<PointGroup>>> queryGroupsPages(
      String collection, GroupRequest request, ReadOptions options) {
    return stream(collection, options, read -> grouped.query(collection, request, options, read));
  }

  @Override
  public CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options) {
    var read = begin("Facet", options);
    return reshardingRetrier.read(
        collection, () -> aggregations.facet(collection, request, options, read.deadline()));
  }

  @Override
  public CompletionStage<DistanceMatrix> matrix(
      String collection, MatrixRequest request, ReadOptions options) {
    var read = begin("Query", options);
    return reshardingRetrier.read(
        collection,
        () ->
            aggregations
                .matrix(collection, request, options, read)
                .thenCompose(page -> ResultPageConcatenator.matrix(page, options.memory())));
  }

  @Override
  public CompletionStage<ResultPage<DistanceMatrix>> matrixPages(
      String collection, MatrixRequest request, ReadOptions options) {
    return stream(
        collection, options, read -> aggregations.matrix(collection, request, options, read));
  }

  @Override
  public CompletionStage<List<QueryResult>> queryBatch(
      String collection, QueryBatchRequest batch, ReadOptions options) {
    var read = begin("Query", options);
    return reshardingRetrier.read(
        collection,
        () ->
            queries
                .batch(collection, batch, options, read)
                .thenCompose(page -> ResultPageConcatenator.batch(page, options.memory())));
  }

  @Override
  public CompletionStage<ResultPage<GroupOrBatchResultPage<QueryResult>>> queryBatchPages(
      String collection, QueryBatchRequest batch, ReadOptions options) {
    return stream(collection, options, read -> queries.batch(collection, batch, options, read));
  }

  private <T> CompletionStage<ResultPage<T>> stream(
      String collection,
      ReadOptions options,
      Function<StreamingReadResourceTracker, CompletionStage<ResultPage<T>>> query) {
    var read = begin("Query", options);
    return reshardingRetrier.pages(collection, () -> query.apply(read)).thenCompose(read::stream);
  }

  private StreamingReadResourceTracker begin(String operation, ReadOptions options) {
    return new StreamingReadResourceTracker(deadline(operation, options));
  }

  private Deadline deadline(String operation, ReadOptions options) {
    return Deadline.in(operation, Objects.requireNonNullElse(options.timeout(), searchTimeout))
        .chargedTo(options.usage())
        .reserving(options.memory())
        .within(options.profile());
  }

  private static Filter filter(@Nullable Filter filter) {
    return filter == null ? Filter.ALL : filter;
  }

  private static <T> CompletionStage<T> catchingRejection(Supplier<CompletionStage<T>> work) {
    try {
      return work.get();
    } catch (RejectedException e) {
      return CompletableFuture.failedStage(e);
    }
  }
}
