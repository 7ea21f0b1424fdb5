package io.sampo.cluster.data.collection;

import io.sampo.cluster.data.collection.api.PageItems;
import io.sampo.cluster.data.collection.api.PointsApi;
import io.sampo.cluster.data.collection.api.ResultPage;
import io.sampo.cluster.data.collection.write.UpdatePermits;
import io.sampo.storage.model.DistanceMatrix;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetRequest;
import io.sampo.storage.model.GroupRequest;
import io.sampo.storage.model.MatrixRequest;
import io.sampo.storage.model.PointGroup;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.QueryRequest;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadRequest;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ScrollPage;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A points API decorator that limits the number of concurrent updates ({@code
 * storage.performance.update_rate_limit}). Reads pass through.
 */
record ConcurrencyLimitedPoints(PointsApi points, UpdatePermits permits) implements PointsApi {
  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, WriteOptions options) {
    return permits.run(() -> points.update(collection, request, options));
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, WriteOptions options) {
    return permits.run(() -> points.updateBatch(collection, requests, options));
  }

  @Override
  public CompletionStage<List<PointRecord>> retrieve(
      String collection, ReadRequest.Retrieve request, ReadOptions options) {
    return points.retrieve(collection, request, options);
  }

  @Override
  public CompletionStage<ScrollPage> scroll(
      String collection, ReadRequest.Scroll request, ReadOptions options) {
    return points.scroll(collection, request, options);
  }

  @Override
  public CompletionStage<Long> count(
      String collection, ReadRequest.Count request, ReadOptions options) {
    return points.count(collection, request, options);
  }

  @Override
  public CompletionStage<List<ScoredPoint>> query(
      String collection, QueryRequest request, ReadOptions options) {
    return points.query(collection, request, options);
  }

  @Override
  public CompletionStage<List<PointGroup>> queryGroups(
      String collection, GroupRequest request, ReadOptions options) {
    return points.queryGroups(collection, request, options);
  }

  @Override
  public CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options) {
    return points.facet(collection, request, options);
  }

  @Override
  public CompletionStage<DistanceMatrix> matrix(
      String collection, MatrixRequest request, ReadOptions options) {
    return points.matrix(collection, request, options);
  }

  @Override
  public CompletionStage<List<List<ScoredPoint>>> queryBatch(
      String collection, List<QueryRequest> requests, ReadOptions options) {
    return points.queryBatch(collection, requests, options);
  }

  @Override
  public CompletionStage<ResultPage<List<PointRecord>>> retrievePages(
      String collection, ReadRequest.Retrieve request, ReadOptions options) {
    return points.retrievePages(collection, request, options);
  }

  @Override
  public CompletionStage<ResultPage<ScrollPage>> scrollPages(
      String collection, ReadRequest.Scroll request, ReadOptions options) {
    return points.scrollPages(collection, request, options);
  }

  @Override
  public CompletionStage<ResultPage<List<ScoredPoint>>> queryPages(
      String collection, QueryRequest request, ReadOptions options) {
    return points.queryPages(collection, request, options);
  }

  @Override
  public CompletionStage<ResultPage<PageItems<PointGroup>>> queryGroupsPages(
      String collection, GroupRequest request, ReadOptions options) {
    return points.queryGroupsPages(collection, request, options);
  }

  @Override
  public CompletionStage<ResultPage<DistanceMatrix>> matrixPages(
      String collection, MatrixRequest request, ReadOptions options) {
    return points.matrixPages(collection, request, options);
  }

  @Override
  public CompletionStage<ResultPage<PageItems<List<ScoredPoint>>>> queryBatchPages(
      String collection, List<QueryRequest> requests, ReadOptions options) {
    return points.queryBatchPages(collection, requests, options);
  }
}
