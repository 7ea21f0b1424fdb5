package io.sampo.cluster.data.routing.write;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Merges the per-shard results of an update. An update that was sent to no shard counts as
 * acknowledged.
 */
public final class UpdateResultMerger {
  private UpdateResultMerger() {}

  public static CompletionStage<UpdateResult> gather(
      List<CompletableFuture<UpdateResult>> responses) {
    if (responses.isEmpty()) {
      return CompletableFuture.completedFuture(new UpdateResult(null, Status.ACKNOWLEDGED));
    }
    if (responses.size() == 1) {
      return responses.getFirst();
    }
    return Futures.all(responses).handle((_, _) -> merge(responses));
  }

  private static UpdateResult merge(List<CompletableFuture<UpdateResult>> responses) {
    long operation = 0;
    var status = Status.ACKNOWLEDGED;
    long changed = 0;
    boolean counted = true;
    var failures = new ArrayList<Throwable>();
    for (var response : responses) {
      try {
        var result = response.join();
        operation = Math.max(operation, result.operationId() == null ? 0 : result.operationId());
        if (result.changed() == null) {
          counted = false;
        } else {
          changed += result.changed();
        }
        status = status.compareTo(result.status()) < 0 ? result.status() : status;
      } catch (CompletionException e) {
        failures.add(Futures.cause(e));
      }
    }
    if (failures.isEmpty()) {
      return new UpdateResult(operation, status, counted ? changed : null);
    }
    var first = failures.getFirst();
    if (failures.size() < responses.size() && first instanceof RejectedException rejected) {
      throw new RejectedException(
          PartialUpdateError.of(failures.size(), responses.size(), rejected.rejection()));
    }
    throw first instanceof RuntimeException e ? e : new CompletionException(first);
  }
}
