package io.sampo.cluster.api.points;

import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The point operations shared by REST and gRPC. Callers validate requests first; futures fail with
 * {@link io.sampo.storage.model.RejectedException}. Collection names may be aliases. Thread-safe.
 */
public interface PointsApi {
  /** Applies an update; completes once it is logged or applied, as the options say. */
  CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, UpdateOptions options);

  /** Applies updates in order. Stops at the first failure without undoing earlier updates. */
  CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, UpdateOptions options);

  /** Returns the whole result of a read, which must fit into the request's memory. */
  <R> CompletionStage<R> read(String collection, PointRead<R> request, ReadOptions options);

  /**
   * Returns the result of a read in pages that are loaded on demand. A count or facet has one page.
   * The last page of a scroll holds the next offset, and every page of a matrix all sampled ids.
   */
  <R> CompletionStage<ResultPage<R>> readPages(
      String collection, PointRead<R> request, ReadOptions options);
}
