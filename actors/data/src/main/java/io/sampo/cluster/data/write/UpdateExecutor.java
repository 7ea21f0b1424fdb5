package io.sampo.cluster.data.write;

import static io.sampo.storage.model.RejectedException.catching;

import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.read.EditedPointsCheck;
import io.sampo.cluster.data.read.RequestVectorValidator;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.write.UpdateSelections;
import io.sampo.cluster.data.strict.PointCountAndBytes;
import io.sampo.shard.wal.WriteBackpressure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Validates a client's updates and writes them to local or remote shards. Never blocks. */
public record UpdateExecutor(
    RoutingTable routes,
    ShardUpdateDispatcher updates,
    RepetitionFinder repetitions,
    WriteBackpressure backlog,
    EditedPointsCheck edited) {

  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, UpdateOptions options) {
    var requests = List.of(request);
    return awaitBacklog(collection, options)
        .thenCompose(_ -> write(collection, request, options))
        .thenApply(result -> requireChange(requests, 0, options, result));
  }

  /**
   * Waits until write backpressure allows the request. The check runs once for a whole batch, so
   * that backpressure never rejects a partly written batch.
   */
  private CompletionStage<Void> awaitBacklog(String collection, UpdateOptions options) {
    return catching(
        () -> backlog.admit(routes.of(collection).entry().uuid(), options.write().timeout()));
  }

  private CompletionStage<UpdateResult> write(
      String collection, UpdateRequest request, UpdateOptions options) {
    return catching(() -> {
      var target = routes.of(collection);
      var rings = target.writers(request.shardKey());
      var exemption =
          new RepetitionExemption(
              options.idempotencyKey(), key -> repetitions.isRepeated(collection, key, request));
      var written =
          checkVectors(exemption, target.entry(), request)
              .thenCompose(_ -> {
                var usage = options.context().usage();
                if (usage != null && options.write().await()) {
                  PointCountAndBytes.charge(request, usage);
                }
                return updates.write(target, rings, request, options);
              });
      return UpdateSelections.editsSeveralKeys(request)
          ? written.thenCompose(result -> checkEdited(target.entry(), request, result))
          : written;
    });
  }

  /** A repetition passes even if its vector has been deleted since the first attempt. */
  private static CompletionStage<?> checkVectors(
      RepetitionExemption exemption, CollectionEntry entry, UpdateRequest request) {
    return exemption.check(() -> {
      RequestVectorValidator.writable(entry.config().params(), request);
      return CompletableFuture.completedStage(null);
    });
  }

  /** Reports a missing point in the cases in which a shard does for a single shard key. */
  private CompletionStage<UpdateResult> checkEdited(
      CollectionEntry entry, UpdateRequest edit, UpdateResult result) {
    return result.status() == UpdateResult.Status.COMPLETED
            || entry.config().settings().isLinearizable()
        ? edited.run(entry.name(), edit).thenApply(_ -> result)
        : CompletableFuture.completedStage(result);
  }

  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, UpdateOptions options) {
    CompletionStage<List<UpdateResult>> done =
        requests.isEmpty()
            ? CompletableFuture.completedStage(List.of())
            : awaitBacklog(collection, options)
                .thenCompose(_ -> claimKey(collection, requests, options))
                .thenApply(_ -> new ArrayList<>());
    for (int i = 0; i < requests.size(); i++) {
      int index = i;
      done =
          done.thenCompose(results ->
              write(collection, requests.get(index), options.forOperation(index))
                  .thenApply(result -> {
                    results.add(requireChange(requests, index, options, result));
                    return results;
                  }));
    }
    return done;
  }

  /** Reserves the idempotency key for this batch, unless its first operation is invalid. */
  private CompletionStage<?> claimKey(
      String collection, List<UpdateRequest> batch, UpdateOptions options) {
    var key = options.idempotencyKey();
    if (key == null) {
      return CompletableFuture.completedStage(null);
    }
    var target = routes.of(collection);
    var exemption =
        new RepetitionExemption(
            key, given -> repetitions.isRepeatedBatch(collection, given, batch));
    return checkVectors(exemption, target.entry(), batch.getFirst())
        .thenCompose(_ -> updates.claimKey(target, key, batch, options));
  }

  /**
   * Enforces {@link RequestHeaders#requiresChange}: returns the result of the update at {@code
   * index}, or throws if it is conditional and has changed no point. Its other errors have other
   * types, so that a client never takes them for a failed condition.
   */
  static UpdateResult requireChange(
      List<UpdateRequest> updates, int index, UpdateOptions options, UpdateResult result) {
    if (!options.context().headers().requiresChange() || !updates.get(index).hasCondition()) {
      return result;
    }
    var changed = result.changed();
    if (changed == null) {
      throw RejectedException.unavailable(
          describe(updates, index, "was accepted, but it is unknown whether it changed a point"));
    }
    if (changed == 0) {
      throw new RejectedException(
          new Rejection.ConditionNotMet(describe(updates, index, "changed no point")));
    }
    return result;
  }

  private static String describe(List<UpdateRequest> updates, int index, String outcome) {
    return updates.size() == 1
        ? "the update " + outcome
        : "operations[%d] %s. Earlier operations of the batch were applied, and later ones were not"
            .formatted(index, outcome);
  }
}
