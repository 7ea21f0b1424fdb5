package io.sampo.cluster.data.routing.write;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Rejection.Kind;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Merges the per-shard results of an update. An update that was sent to no shard counts as
 * acknowledged.
 */
public final class UpdateResultMerger {
  /** The kinds of error that a partial failure reports as a more general one. */
  private static final Map<Kind, Kind> GENERAL =
      Map.of(
          Kind.ALREADY_EXISTS, Kind.BAD_INPUT,
          Kind.INFERENCE, Kind.BAD_REQUEST,
          Kind.CHECKSUM_MISMATCH, Kind.BAD_REQUEST,
          Kind.LOCKED, Kind.FORBIDDEN,
          Kind.STANDALONE, Kind.INTERNAL);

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
          partialFailure(failures.size(), responses.size(), rejected.rejection()));
    }
    throw first instanceof RuntimeException e ? e : new CompletionException(first);
  }

  /** Returns an error of the same kind as the first failure, with the number of failed shards. */
  static Rejection partialFailure(int failed, int total, Rejection first) {
    var text =
        failed
            + " out of "
            + total
            + " shards failed to apply operation. First error captured: "
            + first.text();
    if (first instanceof Rejection.RateLimited(_, var after)) {
      return new Rejection.RateLimited(text, after);
    }
    // These two build a sentence around their fields.
    if (first instanceof Rejection.Timeout || first instanceof Rejection.NotImplemented) {
      return first;
    }
    return GENERAL.getOrDefault(first.kind(), first.kind()).withMessage(text).orElse(first);
  }
}
