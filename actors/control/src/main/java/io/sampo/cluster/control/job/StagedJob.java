package io.sampo.cluster.control.job;

import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A job that moves through stages, each of which is committed before it runs. A new host repeats
 * the current stage from its start, so stages are idempotent. Each host has its own instance, which
 * may count failures, and calls it on one thread. No method blocks.
 *
 * @param <E> what the catalog holds of the job
 */
public interface StagedJob<E> {
  /** The reaction to a failure. */
  sealed interface Reaction {
    /** Runs the stage again after a pause. */
    record Retry(Duration pause) implements Reaction {}

    /** Leaves the stage by a commit, whose outcome counts as that of a run. */
    record Leave(CompletionStage<?> commit) implements Reaction {}
  }

  /** Returns the catalog index at which the entry's stage began, which identifies the stage. */
  long since(E entry);

  /** Notes that the catalog shows a further stage, and returns the pause before its first run. */
  Duration onNextStage(E entry);

  /**
   * Does the work of the entry's stage, and commits the next one.
   *
   * @param transfers starts a transfer as a child of the job's actor; thread-safe
   */
  CompletionStage<?> run(E entry, Consumer<TransferActor> transfers);

  Reaction onFailure(E entry, Throwable cause);

  /**
   * Returns the pause after which a run that has succeeded is repeated, unless the catalog shows
   * the next stage by then. Empty if every success commits the next stage.
   */
  default Optional<Duration> repeatPause() {
    return Optional.empty();
  }
}
