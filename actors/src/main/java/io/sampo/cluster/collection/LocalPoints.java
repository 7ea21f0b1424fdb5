package io.sampo.cluster.collection;

import io.sampo.cluster.collection.api.PointPages;
import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.cluster.collection.read.DividedReads;
import io.sampo.cluster.collection.read.Gatherings;
import io.sampo.cluster.collection.read.GroupedQueries;
import io.sampo.cluster.collection.read.InputVectors;
import io.sampo.cluster.collection.read.QueryExecutor;
import io.sampo.cluster.collection.read.Scatter;
import io.sampo.cluster.collection.read.VectorChecks;
import io.sampo.cluster.collection.routing.ReadShard;
import io.sampo.cluster.collection.routing.RoutingTable;
import io.sampo.cluster.collection.write.DividedUpdates;
import io.sampo.cluster.query.Merges;
import io.sampo.cluster.strict.Sizes;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.replication.PeerView;
import io.sampo.storage.model.DistanceMatrix;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetRequest;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.GroupRequest;
import io.sampo.storage.model.MatrixRequest;
import io.sampo.storage.model.PointGroup;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.QueryRequest;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadRequest;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ScrollPage;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Points of collections, wherever their shards are. */
final class LocalPoints implements PointsApi {
  /** Points of a page that are read at a time; with large vectors a few megabytes. */
  private static final int PART = 500;

  private final RoutingTable routes;
  private final DividedUpdates updates;
  private final DividedReads divided;
  private final QueryExecutor queries;
  private final GroupedQueries grouped;
  private final Gatherings gatherings;
  private final Duration searchTimeout;

  /**
   * Points along these routes.
   *
   * @param seeds of random samples
   * @param reads where vectors are compared outside of shards
   */
  LocalPoints(
      RoutingTable routes,
      PeerView peers,
      LongSupplier seeds,
      Executor reads,
      Duration searchTimeout) {
    this.routes = routes;
    this.updates = new DividedUpdates(routes, SystemScheduler.INSTANCE);
    this.divided = new DividedReads(routes, peers, SystemScheduler.INSTANCE);
    this.queries = new QueryExecutor(routes, seeds, reads);
    this.grouped = new GroupedQueries(queries, this::lookedUp);
    this.gatherings = new Gatherings(routes, seeds, reads);
    this.searchTimeout = searchTimeout;
  }

  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, WriteOptions options) {
    return refusable(
        () -> {
          var target = routes.of(collection);
          var rings = target.writers(request.shardKey());
          VectorChecks.writable(target.entry().config().params(), request);
          if (options.usage() != null) {
            Sizes.charge(request, options.usage());
          }
          return updates.write(target, rings, request, options);
        });
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, WriteOptions options) {
    CompletionStage<List<UpdateResult>> done = CompletableFuture.completedStage(new ArrayList<>());
    for (var request : requests) {
      done =
          done.thenCompose(
              results ->
                  update(collection, request, options)
                      .thenApply(
                          result -> {
                            results.add(result);
                            return results;
                          }));
    }
    return done;
  }

  @Override
  public CompletionStage<List<PointRecord>> retrieve(
      String collection, ReadRequest.Retrieve request, ReadOptions options) {
    return divided.read(
        collection,
        () -> {
          var target = routes.of(collection);
          VectorChecks.selected(target.entry().config().params(), request.vectors());
          var ids = new LinkedHashSet<>(request.ids());
          var holders = target.holders(request.shardKey(), ids);
          return Scatter.over(holders.keySet(), options)
              .ask(
                  source ->
                      new ShardRead.Retrieve(
                          holders.getOrDefault(source.shard(), List.of()),
                          request.payload(),
                          request.vectors()),
                  ReadShard::keyed,
                  deadline("Retrieve", options))
              .thenApply(
                  shards -> {
                    var found = new HashMap<PointId, PointRecord>();
                    shards.forEach(
                        points -> points.forEach(point -> found.putIfAbsent(point.id(), point)));
                    return ids.stream().map(found::get).filter(Objects::nonNull).toList();
                  });
        });
  }

  @Override
  public CompletionStage<PointPages> pages(
      String collection, ReadRequest.Scroll request, ReadOptions options) {
    var deadline = deadline("Scroll", options);
    return request.orderBy() == null
        ? part(collection, request, options, deadline)
        : scroll(collection, request, options, deadline)
            .thenApply(page -> new PointPages(page, null));
  }

  private CompletionStage<PointPages> part(
      String collection, ReadRequest.Scroll rest, ReadOptions options, Deadline deadline) {
    int left = rest.limit() - PART;
    if (left <= 0) {
      return scroll(collection, rest, options, deadline)
          .thenApply(page -> new PointPages(page, null));
    }
    return scroll(collection, rest.from(rest.offset(), PART), options, deadline)
        .thenApply(
            page -> {
              var next = page.next();
              return new PointPages(
                  page,
                  next == null
                      ? null
                      : () -> part(collection, rest.from(next, left), options, deadline));
            });
  }

  @Override
  public CompletionStage<ScrollPage> scroll(
      String collection, ReadRequest.Scroll request, ReadOptions options) {
    return scroll(collection, request, options, deadline("Scroll", options));
  }

  private CompletionStage<ScrollPage> scroll(
      String collection, ReadRequest.Scroll request, ReadOptions options, Deadline deadline) {
    return divided.read(
        collection,
        () -> {
          var target = routes.of(collection);
          VectorChecks.selected(target.entry().config().params(), request.vectors());
          int limit = Math.min(request.limit(), Integer.MAX_VALUE - 1);
          var order = request.orderBy();
          if (order != null && request.offset() != null) {
            throw new RefusedException(
                new Refusal.BadInput(
                    "Cannot use an `offset` when using `order_by`. The alternative for paging is to"
                        + " use `order_by.start_from` and a filter to exclude the IDs that you've"
                        + " already seen for the `order_by.start_from` value"));
          }
          var read =
              order == null
                  ? new ShardRead.Scroll(
                      request.offset(),
                      limit + 1,
                      filter(request.filter()),
                      request.payload(),
                      request.vectors())
                  : new ShardRead.Ordered(
                      order, limit, filter(request.filter()), request.payload(), request.vectors());
          return Scatter.over(target.readers(request.shardKey()), options)
              .ask(_ -> read, ReadShard::keyed, deadline)
              .thenApply(
                  shards ->
                      order == null
                          ? Merges.page(shards, limit)
                          : new ScrollPage(Merges.ordered(shards, order.direction(), limit), null));
        });
  }

  @Override
  public CompletionStage<Long> count(
      String collection, ReadRequest.Count request, ReadOptions options) {
    return divided.read(
        collection,
        () ->
            Scatter.over(routes.of(collection).readers(request.shardKey()), options)
                .ask(
                    _ -> new ShardRead.Count(filter(request.filter()), request.exact()),
                    (_, count) -> count,
                    deadline("Count", options))
                .thenApply(counts -> counts.stream().mapToLong(Long::longValue).sum()));
  }

  @Override
  public CompletionStage<List<ScoredPoint>> query(
      String collection, QueryRequest request, ReadOptions options) {
    return divided.read(
        collection, () -> queries.query(collection, request, options, deadline("Query", options)));
  }

  @Override
  public CompletionStage<List<PointGroup>> queryGroups(
      String collection, GroupRequest request, ReadOptions options) {
    return divided.read(
        collection, () -> grouped.query(collection, request, options, deadline("Query", options)));
  }

  /** Of a collection that another request names. */
  private CompletionStage<List<PointRecord>> lookedUp(
      String collection, ReadRequest.Retrieve request, ReadOptions options) {
    return refusable(
        () -> {
          options.checkLookup(collection);
          InputVectors.lookedUp(routes, collection);
          return retrieve(collection, request, options);
        });
  }

  @Override
  public CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options) {
    return divided.read(
        collection,
        () -> gatherings.facet(collection, request, options, deadline("Facet", options)));
  }

  @Override
  public CompletionStage<DistanceMatrix> matrix(
      String collection, MatrixRequest request, ReadOptions options) {
    return divided.read(
        collection,
        () -> gatherings.matrix(collection, request, options, deadline("Query", options)));
  }

  @Override
  public CompletionStage<List<List<ScoredPoint>>> queryBatch(
      String collection, List<QueryRequest> requests, ReadOptions options) {
    return divided.read(
        collection,
        () -> {
          routes.of(collection);
          var deadline = deadline("Query", options);
          var all = new ArrayList<CompletableFuture<List<ScoredPoint>>>();
          for (var request : requests) {
            all.add(queries.query(collection, request, options, deadline).toCompletableFuture());
          }
          return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
              .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
        });
  }

  private Deadline deadline(String operation, ReadOptions options) {
    return Deadline.in(operation, Objects.requireNonNullElse(options.timeout(), searchTimeout))
        .chargedTo(options.usage())
        .reserving(options.memory());
  }

  private static Filter filter(@Nullable Filter filter) {
    return filter == null ? Filter.ALL : filter;
  }

  /** A refusal on the caller's thread is a failed stage like any other. */
  private static <T> CompletionStage<T> refusable(Supplier<CompletionStage<T>> work) {
    try {
      return work.get();
    } catch (RefusedException e) {
      return CompletableFuture.failedStage(e);
    }
  }
}
