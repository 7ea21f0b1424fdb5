package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.routing.write.UpdateSelections;
import io.sampo.cluster.data.strict.QueryCost;
import io.sampo.cluster.data.strict.QueryCost.StoredVector;
import io.sampo.cluster.data.strict.RateLimits;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Charges requests against strict mode's rate limits. If the cost depends on stored data, that data
 * is read first. If this read fails, nothing is charged for it, and the error surfaces when the
 * request runs.
 *
 * @param points a points API without admission
 */
public record RateLimitStep(PointsApi points, RateLimits rates) implements AdmissionStep {
  private static final CompletionStage<Long> NOTHING = CompletableFuture.completedStage(0L);

  @Override
  public <R, T> CompletionStage<T> read(IncomingRead<R, T> read, Admission next) {
    var strict = read.strict();
    if (strict == null || strict.readsPerMinute() == null) {
      return next.read(read);
    }
    if (read.request() instanceof PointRead.Search<R> search) {
      return chargeQueries(read.entry(), strict, search.queries(), read.options())
          .thenCompose(_ -> next.read(read));
    }
    rates.read(read.entry().uuid(), strict, QueryCost.ofStages(read.stages()));
    return next.read(read);
  }

  @Override
  public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    var strict = update.strict();
    return strict == null || strict.writesPerMinute() == null
        ? next.update(update)
        : next.updateAfter(update, () -> chargeUpdates(update.entry(), strict, update.requests()));
  }

  /** Charges the request like a scroll. */
  @Override
  public ChangesApi.Request changes(
      CollectionEntry entry, StrictMode strict, ChangesApi.Request request) {
    rates.read(entry.uuid(), strict, QueryCost.ofStages(List.of(Filter.ALL)));
    return request;
  }

  @Override
  public void evict(UUID collection) {
    rates.evict(collection);
  }

  private CompletionStage<?> chargeQueries(
      CollectionEntry entry, StrictMode mode, List<QueryRequest> queries, ReadOptions options) {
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
        .read(entry.name(), lookup, options)
        .thenApply(found -> found.stream().mapToLong(RateLimitStep::extra).max().orElse(0))
        .exceptionally(_ -> 0L);
  }

  private static long extra(PointRecord point) {
    return point.vectors() == null
        ? 0
        : point.vectors().values().stream().mapToLong(vector -> QueryCost.of(vector) - 1).sum();
  }

  /** Charges one token per point, and at least one per update. It charges all or nothing. */
  private CompletionStage<?> chargeUpdates(
      CollectionEntry entry, StrictMode mode, List<UpdateRequest> updates) {
    var total = NOTHING;
    for (var update : updates) {
      total =
          total.thenCompose(
              sum -> countPoints(entry, update).thenApply(count -> sum + Math.max(1, count)));
    }
    return total.thenAccept(tokens -> rates.write(entry.uuid(), mode, tokens));
  }

  /** Returns the number of points that an update lists, or an estimate of those that it matches. */
  private CompletionStage<Long> countPoints(CollectionEntry entry, UpdateRequest update) {
    var ids = UpdateSelections.ids(update);
    if (ids.isPresent()) {
      return CompletableFuture.completedStage((long) ids.get().size());
    }
    var count = new PointRead.Count(update.filter(), false, update.shardKey());
    return points.read(entry.name(), count, ReadOptions.DEFAULT).exceptionally(_ -> 0L);
  }
}
