package io.sampo.cluster.data.points;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.data.read.ReadExecutor;
import io.sampo.cluster.data.write.UpdateExecutor;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Implements the points API by routing each request to its shards, without admission. */
public record RoutingPointsApi(ReadExecutor reads, UpdateExecutor updates) implements PointsApi {
  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, UpdateOptions options) {
    return updates.update(collection, request, options);
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, UpdateOptions options) {
    return updates.updateBatch(collection, requests, options);
  }

  @Override
  public <R> CompletionStage<R> read(String collection, PointRead<R> request, ReadOptions options) {
    return reads.read(collection, request, options);
  }

  @Override
  public <R> CompletionStage<ResultPage<R>> readPages(
      String collection, PointRead<R> request, ReadOptions options) {
    return reads.readPages(collection, request, options);
  }
}
