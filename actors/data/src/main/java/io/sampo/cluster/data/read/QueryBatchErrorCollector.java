package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryError;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Applies a batch's {@code on_error} mode, and holds the errors of its queries. Thread-safe. */
final class QueryBatchErrorCollector {
  /**
   * The estimated heap size of one query's error and its copy in the response, excluding the
   * message text.
   */
  private static final long ERROR_BYTES = 400;

  private final QueryBatchRequest.OnError mode;
  private final Reservation memory;
  private final Map<Integer, QueryError> errors = new ConcurrentHashMap<>();

  QueryBatchErrorCollector(QueryBatchRequest.OnError mode, Reservation memory) {
    this.mode = mode;
    this.memory = memory;
  }

  /**
   * Runs one step of the query at {@code index}. If the step fails and the batch may continue
   * without this query, records the error and returns empty.
   */
  <T> CompletionStage<Optional<T>> attempt(int index, Supplier<CompletionStage<T>> step) {
    if (mode == QueryBatchRequest.OnError.FAIL_BATCH) {
      return step.get().thenApply(Optional::of);
    }
    return CompletableFuture.completedFuture(step)
        .thenCompose(Supplier::get)
        .thenApply(Optional::of)
        .exceptionally(failure -> {
          var cause = Futures.cause(failure);
          var error = ofQuery(cause).orElseThrow(() -> new CompletionException(cause));
          memory.grow(ERROR_BYTES + 2L * error.message().length());
          errors.put(index, error);
          return Optional.empty();
        });
  }

  /**
   * Converts a failure caused by the query itself, such as bad input, to a per-query error. Returns
   * empty for other failures, such as a timeout or an unavailable shard.
   */
  private static Optional<QueryError> ofQuery(Throwable failure) {
    if (!(failure instanceof RejectedException rejected)) {
      return Optional.empty();
    }
    var rejection = rejected.rejection();
    if (rejection instanceof Rejection.NotFound(var what)) {
      return Optional.of(
          failure instanceof PointNotFoundException point
              ? new QueryError(QueryError.Code.POINT_NOT_FOUND, what, point.id())
              : new QueryError(QueryError.Code.NOT_FOUND, what, null));
    }
    return rejection instanceof Rejection.BadInput || rejection instanceof Rejection.BadRequest
        ? Optional.of(new QueryError(QueryError.Code.BAD_REQUEST, rejection.text(), null))
        : Optional.empty();
  }

  /**
   * Pairs each query's hits in a page with that query's error, if any. {@code first} is the batch
   * index of the page's first query.
   */
  GroupOrBatchResultPage<QueryResult> results(
      int first, GroupOrBatchResultPage<List<ScoredPoint>> page) {
    var results = new ArrayList<QueryResult>(page.items().size());
    for (var hits : page.items()) {
      results.add(new QueryResult(hits, errors.get(first + results.size())));
    }
    return new GroupOrBatchResultPage<>(results, page.continues());
  }
}
