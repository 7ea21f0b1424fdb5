package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteOutcome;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.StaleLeaderException;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/// Turns the progress of a write at each replica into a {@link WriteOutcome}. Its futures never
/// fail, so that a write waits for all replicas even after one has failed. Thread-safe.
///
/// | at the replica, the write | outcome |
/// |---|---|
/// | is logged, and has no `wait` | `Done`, with the status `acknowledged` |
/// | is applied, or is logged by a Listener | `Done`, with `completed` |
/// | is logged, but not applied within its timeout | `Done`, with `wait_timeout` |
/// | is logged, but the data reject it, as for a missing point | `Rejected` |
/// | is refused because its leader is deposed | `Outdated` |
/// | fails in any other way | `Failed` |
record WriteOutcomeCollector(Scheduler scheduler) {

  /** Collects the outcomes of all replicas, the local one first. */
  CompletionStage<List<WriteOutcome>> gather(
      ReplicaSet set,
      CompletableFuture<WriteOutcome> here,
      List<RemoteWriteCompletionFutures> copies,
      WriteOptions options) {
    var all = new ArrayList<CompletableFuture<WriteOutcome>>();
    all.add(here);
    for (var copy : copies) {
      all.add(
          set.isListening(copy.peer())
              ? listening(copy)
              : profile(copy.peer(), copy.progress(), options));
    }
    return Futures.results(all);
  }

  /** Returns the outcomes at the other replicas as soon as they have logged the write. */
  static CompletionStage<List<WriteOutcome>> gatherLogged(
      List<RemoteWriteCompletionFutures> copies) {
    return Futures.results(
        copies.stream()
            .map(copy -> logged(copy.peer(), copy.progress(), Status.ACKNOWLEDGED))
            .toList());
  }

  /**
   * Returns the write's outcome on a Listener replica. The write succeeds there once it is in the
   * WAL; it need not be applied.
   */
  private static CompletableFuture<WriteOutcome> listening(RemoteWriteCompletionFutures copy) {
    return logged(copy.peer(), copy.progress(), Status.COMPLETED);
  }

  private static CompletableFuture<WriteOutcome> logged(
      PeerId peer, WriteCompletionFutures progress, Status status) {
    return progress
        .logged()
        .<WriteOutcome>handle((operation, failure) ->
            failure == null ? done(peer, operation, status) : failed(peer, failure))
        .toCompletableFuture();
  }

  /** Returns the outcome at one replica, and records the wait for it in the write's profile. */
  CompletableFuture<WriteOutcome> profile(
      PeerId peer, WriteCompletionFutures progress, WriteOptions options) {
    var step = options.profile().begin("store").set(ProfileDetail.TO_PEER, peer.value());
    var outcome = outcome(peer, progress, options);
    return !step.isRecorded()
        ? outcome
        : outcome.whenComplete((result, failure) -> {
          if (result != null && !(result instanceof WriteOutcome.Done)) {
            step.put(ProfileDetail.ERROR, result.getClass().getSimpleName());
          }
          step.end(failure);
        });
  }

  /** Returns the outcome at one replica. */
  private CompletableFuture<WriteOutcome> outcome(
      PeerId peer, WriteCompletionFutures progress, WriteOptions options) {
    var logged = logged(peer, progress, Status.ACKNOWLEDGED);
    if (!options.await()) {
      return logged;
    }
    var applied = progress.applied().toCompletableFuture().copy();
    var timeout = options.timeout();
    if (timeout != null) {
      scheduler.within(timeout, applied);
    }
    return applied
        .handle((operation, failure) ->
            failure == null
                ? CompletableFuture.completedFuture(done(peer, operation, Status.COMPLETED))
                : logged.thenApply(first -> unapplied(first, Futures.cause(failure))))
        .thenCompose(outcome -> outcome);
  }

  /** Returns the outcome of a write that was not applied, given that of logging it. */
  private static WriteOutcome unapplied(WriteOutcome logged, Throwable cause) {
    if (!(logged instanceof WriteOutcome.Done(var peer, var result))) {
      return logged;
    }
    if (cause instanceof TimeoutException) {
      return new WriteOutcome.Done(
          peer, new UpdateResult(result.operationId(), Status.WAIT_TIMEOUT));
    }
    return cause instanceof RejectedException rejected
        ? new WriteOutcome.Rejected(peer, rejected.rejection())
        : failed(peer, cause);
  }

  private static WriteOutcome done(PeerId peer, long operation, Status status) {
    return new WriteOutcome.Done(peer, new UpdateResult(operation, status));
  }

  private static WriteOutcome failed(PeerId peer, Throwable failure) {
    var cause = Futures.cause(failure);
    if (cause instanceof StaleLeaderException outdated) {
      return new WriteOutcome.Outdated(peer, outdated.rejection());
    }
    var error = StorageException.rejectionOf(cause);
    return new WriteOutcome.Failed(
        peer, cause instanceof RejectedException ? error : error.about("peer " + peer));
  }
}
