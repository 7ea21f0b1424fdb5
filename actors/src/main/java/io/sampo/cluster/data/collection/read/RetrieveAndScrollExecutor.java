package io.sampo.cluster.data.collection.read;

import io.sampo.cluster.data.collection.api.ResultPage;
import io.sampo.cluster.data.collection.routing.CollectionRoutes;
import io.sampo.cluster.data.collection.routing.RoutingTable;
import io.sampo.cluster.data.collection.routing.ShardReadTarget;
import io.sampo.cluster.data.query.ShardResultMerger;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadRequest;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ScrollPage;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs retrieve and scroll requests across shards. Never blocks. */
public record RetrieveAndScrollExecutor(RoutingTable routes, ReshardingReadRetrier divided) {
  public CompletionStage<ResultPage<List<PointRecord>>> retrieve(
      String collection,
      ReadRequest.Retrieve request,
      ReadOptions options,
      StreamingReadResourceTracker read) {
    return divided.pages(
        collection,
        () ->
            find(routes.of(collection), request, options.forReadById(), read.deadline())
                .thenCompose(found -> pages(found, read::deadline)));
  }

  /** Retrieves the {@code with_lookup} points of a grouped query from {@code collection}. */
  CompletionStage<RankedHits> lookUp(
      String collection, ReadRequest.Retrieve request, ReadOptions options, Deadline deadline) {
    return divided.read(
        collection,
        () -> {
          // Disallow partial results: the response cannot list missing shards of this collection.
          return find(
              InputVectorResolver.lookedUp(routes, collection),
              request,
              options.partial(null),
              deadline);
        });
  }

  private static CompletionStage<RankedHits> find(
      CollectionRoutes target,
      ReadRequest.Retrieve request,
      ReadOptions options,
      Deadline deadline) {
    RequestVectorValidator.selected(target.entry().config().params(), request.vectors());
    deadline.memory().grow(request.ids().size() * ResultHeapSizeEstimator.RANKED_HIT_BYTES);
    var ids = new LinkedHashSet<>(request.ids());
    var local = options.local();
    var holders =
        local == null
            ? target.holders(request.shardKey(), ids)
            : Map.of(target.localReader(local), List.copyOf(ids));
    var shards =
        new PerQueryShardReaders(target, ScatterGather.over(holders.keySet(), options), deadline);
    var source =
        new RankedHits.Source(
            shards, new PayloadAndVectorSelector(request.payload(), request.vectors()));
    return shards
        .all()
        .ask(
            holder ->
                new ShardReadRequest.Retrieve(
                    holders.getOrDefault(holder.shard(), List.of()),
                    request.payload(),
                    request.vectors()),
            ShardReadTarget::keyed,
            deadline.loadingAtMost(HitPayloadAndVectorLoader.PAGE_BYTES))
        .thenApply(
            lists -> {
              var found = new HashMap<PointId, PointRecord>();
              lists.forEach(
                  points -> points.forEach(point -> found.putIfAbsent(point.id(), point)));
              return RankedHits.ofRecords(
                  ids.stream().map(found::get).filter(Objects::nonNull).toList(), source);
            });
  }

  /**
   * Returns the first page of a scroll.
   *
   * @param step points fetched per step of a scroll in id order; each step resolves the shards
   *     again
   */
  public CompletionStage<ResultPage<ScrollPage>> scroll(
      String collection,
      ReadRequest.Scroll request,
      ReadOptions options,
      StreamingReadResourceTracker read,
      int step) {
    int left = request.orderBy() == null ? request.limit() - step : 0;
    var first = left > 0 ? request.from(request.offset(), step) : request;
    var memory = ChildMemoryReservation.within(read.deadline().memory());
    return divided
        .pages(
            collection,
            () -> step(collection, first, options, () -> read.deadline().reserving(memory)))
        .thenApply(
            page -> {
              var next = page.content().next();
              return left <= 0 || next == null
                  ? page
                  : page.followedBy(
                      () -> {
                        memory.close();
                        return scroll(collection, request.from(next, left), options, read, step);
                      });
            });
  }

  private CompletionStage<ResultPage<ScrollPage>> step(
      String collection,
      ReadRequest.Scroll request,
      ReadOptions options,
      Supplier<Deadline> deadlines) {
    var target = routes.of(collection);
    RequestVectorValidator.selected(target.entry().config().params(), request.vectors());
    int limit = Math.min(request.limit(), Integer.MAX_VALUE - 1);
    var order = request.orderBy();
    if (order != null && request.offset() != null) {
      throw new RejectedException(
          new Rejection.BadInput(
              "Cannot use an `offset` when using `order_by`. The alternative for paging is to"
                  + " use `order_by.start_from` and a filter to exclude the IDs that you've"
                  + " already seen for the `order_by.start_from` value"));
    }
    var filter = Objects.requireNonNullElse(request.filter(), Filter.ALL);
    var read =
        order == null
            ? new ShardReadRequest.Scroll(
                request.offset(), limit + 1, filter, request.payload(), request.vectors())
            : new ShardReadRequest.OrderedScrollRead(
                order, limit, filter, request.payload(), request.vectors());
    var deadline = deadlines.get();
    var shards =
        new PerQueryShardReaders(
            target,
            ScatterGather.over(target.readers(request.shardKey(), options), options),
            deadline);
    var source =
        new RankedHits.Source(
            shards, new PayloadAndVectorSelector(request.payload(), request.vectors()));
    return shards
        .all()
        .ask(
            _ -> read,
            ShardReadTarget::keyed,
            deadline.loadingAtMost(HitPayloadAndVectorLoader.PAGE_BYTES))
        .thenCompose(
            lists -> {
              var found =
                  order == null
                      ? ShardResultMerger.page(lists, limit)
                      : new ScrollPage(
                          ShardResultMerger.ordered(lists, order.direction(), limit), null);
              var next = found.next();
              return pages(RankedHits.ofRecords(found.points(), source), deadlines)
                  .thenApply(page -> page.map(points -> new ScrollPage(points, next)));
            });
  }

  private static CompletionStage<ResultPage<List<PointRecord>>> pages(
      RankedHits found, Supplier<Deadline> deadlines) {
    return HitPayloadAndVectorLoader.pages(found, deadlines)
        .thenApply(page -> page.map(hits -> hits.stream().map(ScoredPoint::toRecord).toList()));
  }
}
