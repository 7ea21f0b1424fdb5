package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.data.routing.CatalogGate;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Passes each request through the {@link CatalogGate} before its collection's name is resolved.
 * Otherwise a peer that has just resumed would follow an alias that has moved meanwhile.
 */
public record GatedPointsApi(PointsApi points, CatalogGate gate) implements PointsApi {
  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, UpdateOptions options) {
    return gate.pass(() -> points.update(collection, request, options));
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, UpdateOptions options) {
    return gate.pass(() -> points.updateBatch(collection, requests, options));
  }

  @Override
  public <R> CompletionStage<R> read(String collection, PointRead<R> request, ReadOptions options) {
    return gate.pass(() -> points.read(collection, request, options));
  }

  @Override
  public <R> CompletionStage<ResultPage<R>> readPages(
      String collection, PointRead<R> request, ReadOptions options) {
    return gate.pass(() -> points.readPages(collection, request, options));
  }
}
