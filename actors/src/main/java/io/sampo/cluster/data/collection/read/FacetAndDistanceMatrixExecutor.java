package io.sampo.cluster.data.collection.read;

import io.sampo.cluster.data.collection.api.ResultPage;
import io.sampo.cluster.data.collection.routing.RoutingTable;
import io.sampo.cluster.data.query.DistanceMatrixComputer;
import io.sampo.cluster.data.query.ShardQuery;
import io.sampo.cluster.data.query.ShardResultMerger;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.DistanceMatrix;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetRequest;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.MatrixRequest;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.search.QueryVectorValidator;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Runs facet and distance matrix requests across shards. Never blocks. */
public final class FacetAndDistanceMatrixExecutor {
  private final RoutingTable routes;
  private final LongSupplier seeds;
  private final Executor reads;

  /**
   * Creates a runner of facet and distance matrix requests.
   *
   * @param seeds supplies seeds for random sampling
   * @param reads the executor for distance computations
   */
  public FacetAndDistanceMatrixExecutor(RoutingTable routes, LongSupplier seeds, Executor reads) {
    this.routes = routes;
    this.seeds = seeds;
    this.reads = reads;
  }

  public CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options, Deadline deadline) {
    var shards = ScatterGather.over(routes.of(collection).readers(request.shardKey()), options);
    // A value that is rare in one shard may be frequent overall, so fetch all values.
    int limit = shards.sources().size() == 1 ? request.limit() : Integer.MAX_VALUE;
    var read = new ShardReadRequest.Facet(request.key(), filter(request.filter()), limit);
    return shards
        .ask(_ -> read, (_, hits) -> hits, deadline)
        .thenApply(found -> ShardResultMerger.facets(found, request.limit()));
  }

  public CompletionStage<ResultPage<DistanceMatrix>> matrix(
      String collection,
      MatrixRequest request,
      ReadOptions options,
      StreamingReadResourceTracker read) {
    var target = routes.of(collection);
    var params = target.entry().config().params();
    var using = request.using();
    RequestVectorValidator.configured(params, using);
    var deadline = read.deadline();
    var shards =
        new PerQueryShardReaders(
            target, ScatterGather.over(target.readers(request.shardKey()), options), deadline);
    var having = Filter.must(new Condition.HasVector(using)).and(filter(request.filter()));
    var vector =
        new PayloadAndVectorSelector(
            PayloadSelector.NONE, new VectorSelector.Named(List.of(using)));
    var distance = new QueryVectorValidator(params).distance(using);
    return shards
        .find(new ShardQuery.Sampled(seeds.getAsLong(), having), request.sample(), vector)
        .thenCompose(
            points ->
                HitPayloadAndVectorLoader.all(
                    new RankedHits(points, new RankedHits.Source(shards, vector)), deadline))
        .thenApplyAsync(
            points ->
                page(
                    new DistanceMatrixComputer(
                        points, using, distance, request.limit(), deadline.memory()),
                    0,
                    read),
            reads);
  }

  private ResultPage<DistanceMatrix> page(
      DistanceMatrixComputer distances, long from, StreamingReadResourceTracker read) {
    var matrix = distances.page(from, read.deadline());
    long next = from + matrix.cells().size();
    return new ResultPage<>(
        matrix,
        next == distances.size()
            ? null
            : () -> CompletableFuture.supplyAsync(() -> page(distances, next, read), reads));
  }

  private static Filter filter(@Nullable Filter filter) {
    return filter == null ? Filter.ALL : filter;
  }
}
