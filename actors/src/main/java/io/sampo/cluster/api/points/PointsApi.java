package io.sampo.cluster.api.points;

import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The point operations shared by REST and gRPC. Callers validate requests first; futures fail with
 * {@link io.sampo.storage.model.RejectedException}. Collection names may be aliases. Thread-safe.
 *
 * @see CollectionsApi
 */
public interface PointsApi {
  /** Applies an update; completes once it is logged or applied, as the options say. */
  CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, WriteOptions options);

  /** Applies updates in order. Stops at the first failure without undoing earlier updates. */
  CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, WriteOptions options);

  CompletionStage<List<PointRecord>> retrieve(
      String collection, PointRead.Retrieve request, ReadOptions options);

  /** Returns one page of the points that match a filter. */
  CompletionStage<ScrollPage> scroll(
      String collection, PointRead.Scroll request, ReadOptions options);

  CompletionStage<Long> count(String collection, PointRead.Count request, ReadOptions options);

  /** Runs a query and returns its top hits. */
  CompletionStage<List<ScoredPoint>> query(
      String collection, QueryRequest request, ReadOptions options);

  /** Runs a query and groups its hits by a payload field. */
  CompletionStage<List<PointGroup>> queryGroups(
      String collection, GroupRequest request, ReadOptions options);

  /** Returns the most frequent values of a payload field with their counts. */
  CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options);

  /** Returns the distance matrix of a random sample of points. */
  CompletionStage<DistanceMatrix> matrix(
      String collection, MatrixRequest request, ReadOptions options);

  /** Runs several queries. The results are in the same order. */
  CompletionStage<List<QueryResult>> queryBatch(
      String collection, QueryBatchRequest batch, ReadOptions options);

  /** Retrieves points by id, as pages that are loaded on demand. */
  default CompletionStage<ResultPage<List<PointRecord>>> retrievePages(
      String collection, PointRead.Retrieve request, ReadOptions options) {
    return retrieve(collection, request, options).thenApply(ResultPage::of);
  }

  /**
   * Runs a scroll request and returns its result in pages that are loaded on demand. The last page
   * holds the offset for the next scroll request.
   */
  default CompletionStage<ResultPage<ScrollPage>> scrollPages(
      String collection, PointRead.Scroll request, ReadOptions options) {
    return scroll(collection, request, options).thenApply(ResultPage::of);
  }

  /** Runs a query and returns its top hits as pages that are loaded on demand. */
  default CompletionStage<ResultPage<List<ScoredPoint>>> queryPages(
      String collection, QueryRequest request, ReadOptions options) {
    return query(collection, request, options).thenApply(ResultPage::of);
  }

  /** Runs a query and returns its hits, grouped by a payload field, as pages loaded on demand. */
  default CompletionStage<ResultPage<GroupOrBatchResultPage<PointGroup>>> queryGroupsPages(
      String collection, GroupRequest request, ReadOptions options) {
    return queryGroups(collection, request, options)
        .thenApply(groups -> ResultPage.of(new GroupOrBatchResultPage<>(groups, false)));
  }

  /**
   * Returns the distance matrix of a random sample of points, in pages that are loaded on demand.
   * Every page includes the ids of all sampled points.
   */
  default CompletionStage<ResultPage<DistanceMatrix>> matrixPages(
      String collection, MatrixRequest request, ReadOptions options) {
    return matrix(collection, request, options).thenApply(ResultPage::of);
  }

  /** Runs several queries and returns their hits as pages that are loaded on demand. */
  default CompletionStage<ResultPage<GroupOrBatchResultPage<QueryResult>>> queryBatchPages(
      String collection, QueryBatchRequest batch, ReadOptions options) {
    return queryBatch(collection, batch, options)
        .thenApply(lists -> ResultPage.of(new GroupOrBatchResultPage<>(lists, false)));
  }
}
