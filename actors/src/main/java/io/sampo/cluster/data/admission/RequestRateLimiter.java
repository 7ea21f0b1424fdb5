package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.QueryCost;
import io.sampo.cluster.data.strict.QueryCost.StoredVector;
import io.sampo.cluster.data.strict.RateLimits;
import io.sampo.cluster.data.strict.RequestCost;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Charges queries and updates against strict mode's rate limits. If the cost depends on stored
 * data, that data is read first. If this read fails, nothing is charged for it, and the error
 * surfaces when the request runs. Methods throw or fail with a {@code RejectedException} when the
 * limit is exceeded.
 *
 * @param points a points API that bypasses strict mode
 */
record RequestRateLimiter(PointsApi points, RateLimits rates) {
  private static final CompletionStage<Long> NOTHING = CompletableFuture.completedStage(0L);

  CompletionStage<?> queries(
      CollectionEntry entry, StrictMode mode, List<QueryRequest> queries, ReadOptions options) {
    if (mode.readsPerMinute() == null) {
      return NOTHING;
    }
    var costs = queries.stream().map(QueryCost::of).toList();
    rates.read(entry.uuid(), mode, costs.stream().mapToLong(QueryCost::tokens).sum());
    var extra = NOTHING;
    for (int i = 0; i < queries.size(); i++) {
      var query = queries.get(i);
      for (var vector : costs.get(i).stored()) {
        if (variesInSize(entry, vector.name())) {
          extra =
              extra.thenCompose(
                  sum -> extra(entry, vector, query, options).thenApply(more -> sum + more));
        }
      }
    }
    return extra.thenAccept(tokens -> rates.read(entry.uuid(), mode, tokens));
  }

  private static boolean variesInSize(CollectionEntry entry, String vector) {
    var dense = entry.config().params().vectors().byName().get(vector);
    return dense == null || dense.multivector();
  }

  /**
   * Returns the additional rate limit cost of a query input that refers to a stored vector. It
   * fetches the vector, computes its cost in tokens, and subtracts the one token already charged.
   */
  private CompletionStage<Long> extra(
      CollectionEntry entry, StoredVector vector, QueryRequest query, ReadOptions options) {
    var lookup =
        new PointRead.Retrieve(
            List.of(vector.id()),
            PayloadSelector.NONE,
            new VectorSelector.Named(List.of(vector.name())),
            query.shardKey());
    return points
        .retrieve(entry.name(), lookup, options)
        .thenApply(found -> found.stream().mapToLong(RequestRateLimiter::extra).max().orElse(0))
        .exceptionally(_ -> 0L);
  }

  private static long extra(PointRecord point) {
    return point.vectors() == null
        ? 0
        : point.vectors().values().stream().mapToLong(vector -> QueryCost.of(vector) - 1).sum();
  }

  /** Charges the total cost of the updates to the write rate limit, all or nothing. */
  CompletionStage<?> updates(CollectionEntry entry, StrictMode mode, List<UpdateRequest> updates) {
    if (mode.writesPerMinute() == null) {
      return NOTHING;
    }
    var total = NOTHING;
    for (var update : updates) {
      total =
          total.thenCompose(
              sum ->
                  matching(entry, update).thenApply(count -> sum + RequestCost.of(update, count)));
    }
    return total.thenAccept(tokens -> rates.write(entry.uuid(), mode, tokens));
  }

  private CompletionStage<Long> matching(CollectionEntry entry, UpdateRequest update) {
    return RequestCost.filter(update)
        .map(filter -> new PointRead.Count(filter, false, update.shardKey()))
        .map(count -> points.count(entry.name(), count, ReadOptions.DEFAULT).exceptionally(_ -> 0L))
        .orElse(NOTHING);
  }
}
