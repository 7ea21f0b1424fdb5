package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.query.ShardResultMerger;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs retrieve and scroll requests across shards. Never blocks. */
record RetrieveAndScrollExecutor(RoutingTable routes, ReadRetrier retrier) {
  CompletionStage<ResultPage<List<PointRecord>>> retrieve(
      String collection, PointRead.Retrieve request, StreamingReadResourceTracker read) {
    return retrier.pages(
        collection,
        read.attempts(attempt ->
            find(routes.of(collection), request, read.options().forReadById(), attempt)
                .thenCompose(found -> pages(found, attempt))));
  }

  /** Retrieves the {@code with_lookup} points of a grouped query from {@code collection}. */
  CompletionStage<RankedHits> lookUp(
      String collection, PointRead.Retrieve request, StreamingReadResourceTracker read) {
    // Disallow partial results: the response cannot list missing shards of this collection.
    var options = read.options().partial(null);
    return retrier.read(
        collection,
        () -> find(InputVectorResolver.lookedUp(routes, collection), request, options, read));
  }

  private static CompletionStage<RankedHits> find(
      CollectionRouting target,
      PointRead.Retrieve request,
      ReadOptions options,
      StreamingReadResourceTracker read) {
    var deadline = read.deadline();
    RequestVectorValidator.selected(target.entry().config().params(), request.vectors());
    deadline.memory().grow(request.ids().size() * ResultHeapSizeEstimator.RANKED_HIT_BYTES);
    var ids = new LinkedHashSet<>(request.ids());
    var local = options.local();
    var holders =
        local == null
            ? target.holders(request.shardKey(), ids)
            : Map.of(target.localReader(request.shardKey(), local), List.copyOf(ids));
    // Each point's content comes from one response, unless several replicas are compared.
    var shards =
        options.consistency() == null
            ? new PerQueryShardReaders(
                target, ScatterGather.over(holders.keySet(), options), deadline)
            : read.pin(target, holders.keySet(), options);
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
        .thenApply(lists -> RankedHits.ofRecords(inOrder(ids, lists, deadline), source));
  }

  /** Orders points like their ids, and those with the same id like their shard keys. */
  private static List<PointRecord> inOrder(
      Set<PointId> ids, List<List<PointRecord>> shards, Deadline deadline) {
    var found = new HashMap<PointId, List<PointRecord>>();
    int count = 0;
    for (var points : shards) {
      count += points.size();
      points.forEach(
          point -> found.computeIfAbsent(point.id(), _ -> new ArrayList<>(1)).add(point));
    }
    deadline
        .memory()
        .grow(Math.max(0, count - ids.size()) * ResultHeapSizeEstimator.RANKED_HIT_BYTES);
    var ordered = new ArrayList<PointRecord>(count);
    for (var id : ids) {
      found.getOrDefault(id, List.of()).forEach(ordered::add);
    }
    return ordered;
  }

  /**
   * Returns the first page of a scroll.
   *
   * @param step points fetched per step of a scroll in id order; each step resolves the shards
   *     again
   */
  CompletionStage<ResultPage<ScrollPage>> scroll(
      String collection, PointRead.Scroll request, StreamingReadResourceTracker read, int step) {
    return scroll(collection, null, request, read, step);
  }

  /**
   * A page of one step of a scroll.
   *
   * @param listed the number of points in all pages of the step
   */
  private record Step(ScrollPage page, int listed, CollectionEntry collection) {}

  /**
   * Runs a scroll from one of its steps on.
   *
   * @param uuid the collection of the earlier steps, so that no response mixes two of them
   */
  private CompletionStage<ResultPage<ScrollPage>> scroll(
      String collection,
      @Nullable UUID uuid,
      PointRead.Scroll request,
      StreamingReadResourceTracker read,
      int step) {
    boolean hasSteps = request.orderBy() == null && request.limit() > step;
    var first = hasSteps ? request.from(request.offset(), step) : request;
    var part = read.part();
    return retrier
        .pages(
            collection,
            part.attempts(attempt -> {
              var target = routes.of(collection);
              if (uuid != null && !uuid.equals(target.entry().uuid())) {
                throw new RejectedException(Rejection.NotFound.collection(collection));
              }
              return step(target, first, attempt);
            }))
        .thenApply(done -> {
          var page = done.map(Step::page);
          var next = page.content().next();
          int left = request.limit() - done.content().listed();
          var entry = done.content().collection();
          return !hasSteps || left <= 0 || next == null
              ? page
              : page.followedBy(() -> {
                part.close();
                return scroll(entry.name(), entry.uuid(), request.from(next, left), read, step);
              });
        });
  }

  private static CompletionStage<ResultPage<Step>> step(
      CollectionRouting target, PointRead.Scroll request, StreamingReadResourceTracker part) {
    RequestVectorValidator.selected(target.entry().config().params(), request.vectors());
    int limit = Math.min(request.limit(), Integer.MAX_VALUE - 1);
    var order = request.orderBy();
    if (order != null && request.offset() != null) {
      throw RejectedException.badInput(
          "Cannot use an `offset` when using `order_by`. The alternative for paging is to"
              + " use `order_by.start_from` and a filter to exclude the IDs that you've"
              + " already seen for the `order_by.start_from` value");
    }
    var filter = Objects.requireNonNullElse(request.filter(), Filter.ALL);
    var read =
        order == null
            ? new ShardReadRequest.Scroll(
                request.offset(), limit + 1, filter, request.payload(), request.vectors())
            : new ShardReadRequest.OrderedScrollRead(
                order, limit, filter, request.payload(), request.vectors());
    var deadline = part.deadline();
    var shards = part.pin(target, request.shardKey());
    var source =
        new RankedHits.Source(
            shards, new PayloadAndVectorSelector(request.payload(), request.vectors()));
    return shards
        .all()
        .ask(
            _ -> read,
            ShardReadTarget::keyed,
            deadline.loadingAtMost(HitPayloadAndVectorLoader.PAGE_BYTES))
        .thenCompose(lists -> {
          var found =
              order == null
                  ? ShardResultMerger.page(lists, limit)
                  : new ScrollPage(
                      ShardResultMerger.ordered(lists, order.direction(), limit), null);
          var next = found.next();
          int listed = found.points().size();
          return pages(RankedHits.ofRecords(found.points(), source), part)
              .thenApply(page ->
                  page.map(
                      points -> new Step(new ScrollPage(points, next), listed, target.entry())));
        });
  }

  private static CompletionStage<ResultPage<List<PointRecord>>> pages(
      RankedHits found, StreamingReadResourceTracker read) {
    return HitPayloadAndVectorLoader.respond(found, read)
        .thenApply(page -> page.map(hits -> hits.stream().map(ScoredPoint::toRecord).toList()));
  }
}
