package io.sampo.cluster.data.write;

import static io.sampo.storage.model.RejectedException.catching;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the checks of one update against limits, quotas and the schema. They do not apply to the
 * repetition of an update that was admitted before, because its client would take their error to
 * mean that nothing was stored. The checks of an instance run one after another.
 */
public final class RepetitionExemption {
  /** The wait that is reported for a request which no refill of its rate limit would admit. */
  private static final Duration BEYOND_RATE_LIMIT = Duration.ofMinutes(1);

  private final @Nullable String key;
  private final Function<String, CompletionStage<Boolean>> isRepeated;
  private volatile boolean isExempt;

  /**
   * Creates the exemption for an update.
   *
   * @param key its idempotency key, if any
   * @param isRepeated looks for its receipts; called only after a check has failed
   */
  public RepetitionExemption(
      @Nullable String key, Function<String, CompletionStage<Boolean>> isRepeated) {
    this.key = key;
    this.isRepeated = isRepeated;
  }

  /** Runs a check, which may throw its error or complete with it. */
  public CompletionStage<?> check(Supplier<CompletionStage<?>> check) {
    if (isExempt) {
      return CompletableFuture.completedStage(null);
    }
    CompletionStage<Void> checked = catching(() -> check.get().thenApply(_ -> null));
    var given = key;
    return given == null ? checked : checked.exceptionallyCompose(error -> exempt(given, error));
  }

  private CompletionStage<Void> exempt(String given, Throwable error) {
    if (!(Futures.cause(error) instanceof RejectedException rejected)
        || (rejected.rejection() instanceof Rejection.RateLimited(_, var wait)
            && wait.compareTo(BEYOND_RATE_LIMIT) < 0)) {
      return CompletableFuture.failedStage(error);
    }
    return isRepeated
        .apply(given)
        .thenAccept(found -> {
          if (!found) {
            throw rejected;
          }
          isExempt = true;
        });
  }
}
