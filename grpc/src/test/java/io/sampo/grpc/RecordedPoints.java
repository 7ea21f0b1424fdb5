package io.sampo.grpc;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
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
    var error = rejection;
    return error == null
        ? CompletableFuture.completedFuture(response)
        : CompletableFuture.failedFuture(new RejectedException(error));
  }

  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, UpdateOptions options) {
    return respond(request, options, new UpdateResult(7L, UpdateResult.Status.COMPLETED, changed));
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, UpdateOptions options) {
    return respond(requests, options, List.of());
  }

  @Override
  @SuppressWarnings("unchecked") // the type of the request determines R
  public <R> CompletionStage<R> read(String collection, PointRead<R> request, ReadOptions options) {
    Object result =
        switch (request) {
          case PointRead.Retrieve _ -> records;
          case PointRead.Scroll _ -> new ScrollPage(records, null);
          case PointRead.Count _ -> Long.valueOf(records.size());
          case QueryRequest _, FacetRequest _ -> List.of();
          case GroupRequest _, QueryBatchRequest _ ->
              new GroupOrBatchResultPage<>(List.of(), false);
          case MatrixRequest _ -> new DistanceMatrix(List.of(), List.of());
        };
    return respond(
        request instanceof QueryBatchRequest batch ? batch.queries() : request,
        options,
        (R) result);
  }

  @Override
  public <R> CompletionStage<ResultPage<R>> readPages(
      String collection, PointRead<R> request, ReadOptions options) {
    throw new UnsupportedOperationException("gRPC does not stream results");
  }
}
