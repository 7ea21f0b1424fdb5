package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.data.query.DistanceMatrixComputer;
import io.sampo.cluster.data.query.ExcludedPoints;
import io.sampo.cluster.data.query.ShardQuery;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.search.QueryVectorValidator;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs facet and distance matrix requests across shards. Never blocks.
 *
 * @param seeds supplies seeds for random sampling
 * @param reads the executor for distance computations
 */
record FacetAndDistanceMatrixExecutor(RoutingTable routes, LongSupplier seeds, Executor reads) {
  /** Values that a facet over several shards holds at once: about 2 % of the heap, at most. */
  private static final int MAX_FACET_VALUES =
      (int) Math.min(1 << 17, Runtime.getRuntime().maxMemory() >> 14);

  CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, StreamingReadResourceTracker read) {
    var target = routes.of(collection);
    var shards = read.pin(target, target.readers(request.shardKey()), read.options()).all();
    var deadline = read.deadline();
    var filter = filter(request.filter());
    if (shards.sources().size() == 1) {
      return read(
          shards, new ShardReadRequest.Facet(request.key(), filter, request.limit()), deadline);
    }
    var sources = new ArrayList<FacetMerger.Source>();
    for (var source : shards.sources()) {
      var shard = new ScatterGather(List.of(source));
      // Remote requests are sent first, so that they overlap with local reads.
      sources.add(
          source.view().isRemote() ? 0 : sources.size(),
          (page, memory) ->
              read(
                  shard,
                  new ShardReadRequest.Facet(request.key(), filter, Integer.MAX_VALUE, page),
                  deadline.reserving(memory)));
    }
    return new FacetMerger(
            sources,
            MAX_FACET_VALUES,
            request.limit(),
            deadline.memory(),
            deadline.followingUp(reads))
        .run();
  }

  private static CompletionStage<List<FacetHit>> read(
      ScatterGather shard, ShardReadRequest.Facet facet, Deadline deadline) {
    return shard.ask(_ -> facet, (_, hits) -> hits, deadline).thenApply(List::getFirst);
  }

  CompletionStage<ResultPage<DistanceMatrix>> matrix(
      String collection, MatrixRequest request, StreamingReadResourceTracker read) {
    var target = routes.of(collection);
    var params = target.entry().config().params();
    var using = request.using();
    RequestVectorValidator.configured(params, using);
    var deadline = read.deadline();
    var shards = read.pin(target, target.readers(request.shardKey()), read.options());
    var having = Filter.must(new Condition.HasVector(using)).and(filter(request.filter()));
    var vector =
        new PayloadAndVectorSelector(
            PayloadSelector.NONE, new VectorSelector.Named(List.of(using)));
    var distance = new QueryVectorValidator(params).distance(using);
    return shards
        .find(
            new ShardQuery.Sampled(seeds.getAsLong(), having),
            request.sample(),
            0,
            ExcludedPoints.NONE,
            vector)
        .thenCompose(points ->
            HitPayloadAndVectorLoader.all(
                new RankedHits(points, new RankedHits.Source(shards, vector)), deadline))
        .thenApplyAsync(
            points ->
                page(
                    new DistanceMatrixComputer(
                        points, using, distance, request.limit(), deadline.memory()),
                    0,
                    read),
            deadline.followingUp(reads));
  }

  private ResultPage<DistanceMatrix> page(
      DistanceMatrixComputer distances, long from, StreamingReadResourceTracker read) {
    var matrix = distances.page(from, read.deadline());
    long next = distances.endOfPage(from);
    return new ResultPage<>(
        matrix,
        next == distances.size()
            ? null
            : () ->
                CompletableFuture.supplyAsync(
                    () -> page(distances, next, read), read.deadline().followingUp(reads)));
  }

  private static Filter filter(@Nullable Filter filter) {
    return filter == null ? Filter.ALL : filter;
  }
}
