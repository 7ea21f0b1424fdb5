package io.sampo.cluster.collection.api;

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
 * What a client can do with points, whatever the protocol. Requests are validated already; stages
 * fail with {@link io.sampo.storage.model.RefusedException}. A collection may be named by an alias.
 * May be called from any thread.
 *
 * @see CollectionsApi
 */
public interface PointsApi {
  /** Changes points; how far it went when the stage completes is up to the options. */
  CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, WriteOptions options);

  /** One after the other; the first that fails ends it, earlier ones stay. */
  CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, WriteOptions options);

  /** Points by id. */
  CompletionStage<List<PointRecord>> retrieve(
      String collection, ReadRequest.Retrieve request, ReadOptions options);

  /** A page of points. */
  CompletionStage<ScrollPage> scroll(
      String collection, ReadRequest.Scroll request, ReadOptions options);

  /** How many points match. */
  CompletionStage<Long> count(String collection, ReadRequest.Count request, ReadOptions options);

  /** The best hits. */
  CompletionStage<List<ScoredPoint>> query(
      String collection, QueryRequest request, ReadOptions options);

  /** The best hits by a payload value. */
  CompletionStage<List<PointGroup>> queryGroups(
      String collection, GroupRequest request, ReadOptions options);

  /** The most frequent values of a field. */
  CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options);

  /** Distances among some points. */
  CompletionStage<DistanceMatrix> matrix(
      String collection, MatrixRequest request, ReadOptions options);

  /** Several queries; the first that fails fails all. */
  CompletionStage<List<List<ScoredPoint>>> queryBatch(
      String collection, List<QueryRequest> requests, ReadOptions options);

  /** {@link #retrieve} in pages. */
  default CompletionStage<ResultPage<List<PointRecord>>> retrievePages(
      String collection, ReadRequest.Retrieve request, ReadOptions options) {
    return retrieve(collection, request, options).thenApply(ResultPage::of);
  }

  /** {@link #scroll} in pages. The last page has the offset of the next request. */
  default CompletionStage<ResultPage<ScrollPage>> scrollPages(
      String collection, ReadRequest.Scroll request, ReadOptions options) {
    return scroll(collection, request, options).thenApply(ResultPage::of);
  }

  /** {@link #query} in pages. */
  default CompletionStage<ResultPage<List<ScoredPoint>>> queryPages(
      String collection, QueryRequest request, ReadOptions options) {
    return query(collection, request, options).thenApply(ResultPage::of);
  }

  /** {@link #queryGroups} in pages. */
  default CompletionStage<ResultPage<PageItems<PointGroup>>> queryGroupsPages(
      String collection, GroupRequest request, ReadOptions options) {
    return queryGroups(collection, request, options)
        .thenApply(groups -> ResultPage.of(new PageItems<>(groups, false)));
  }

  /** {@link #matrix} in pages. Each has all ids, and they can be iterated more than once. */
  default CompletionStage<ResultPage<DistanceMatrix>> matrixPages(
      String collection, MatrixRequest request, ReadOptions options) {
    return matrix(collection, request, options).thenApply(ResultPage::of);
  }

  /** {@link #queryBatch} in pages. */
  default CompletionStage<ResultPage<PageItems<List<ScoredPoint>>>> queryBatchPages(
      String collection, List<QueryRequest> requests, ReadOptions options) {
    return queryBatch(collection, requests, options)
        .thenApply(lists -> ResultPage.of(new PageItems<>(lists, false)));
  }
}
