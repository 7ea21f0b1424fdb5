package io.sampo.grpc;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A fake that records the last request and returns the configured records or error. */
final class RecordedPoints implements PointsApi {
  volatile @Nullable Object request;
  volatile @Nullable Object options;
  volatile List<PointRecord> records = List.of();
  volatile @Nullable Rejection rejection;
  volatile @Nullable Long changed;

  private <A> CompletionStage<A> respond(Object request, Object options, A response) {
    this.request = request;
    this.options = options;
    var why = rejection;
    return why == null
        ? CompletableFuture.completedFuture(response)
        : CompletableFuture.failedFuture(new RejectedException(why));
  }

  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, WriteOptions options) {
    return respond(request, options, new UpdateResult(7L, UpdateResult.Status.COMPLETED, changed));
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, WriteOptions options) {
    return respond(requests, options, List.of());
  }

  @Override
  public CompletionStage<List<PointRecord>> retrieve(
      String collection, PointRead.Retrieve request, ReadOptions options) {
    return respond(request, options, records);
  }

  @Override
  public CompletionStage<ScrollPage> scroll(
      String collection, PointRead.Scroll request, ReadOptions options) {
    return respond(request, options, new ScrollPage(records, null));
  }

  @Override
  public CompletionStage<Long> count(
      String collection, PointRead.Count request, ReadOptions options) {
    return respond(request, options, (long) records.size());
  }

  @Override
  public CompletionStage<List<ScoredPoint>> query(
      String collection, QueryRequest request, ReadOptions options) {
    return respond(request, options, List.of());
  }

  @Override
  public CompletionStage<List<PointGroup>> queryGroups(
      String collection, GroupRequest request, ReadOptions options) {
    return respond(request, options, List.of());
  }

  @Override
  public CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options) {
    return respond(request, options, List.of());
  }

  @Override
  public CompletionStage<DistanceMatrix> matrix(
      String collection, MatrixRequest request, ReadOptions options) {
    return respond(request, options, new DistanceMatrix(List.of(), List.of()));
  }

  @Override
  public CompletionStage<List<QueryResult>> queryBatch(
      String collection, QueryBatchRequest batch, ReadOptions options) {
    return respond(batch.queries(), options, List.of());
  }
}
