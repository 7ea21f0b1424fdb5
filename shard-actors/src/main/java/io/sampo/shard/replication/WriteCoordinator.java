package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.ReplicatedWriteResult;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteOutcome;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.StaleLeaderException;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates a write for which the local replica is the leader. The write is logged locally and
 * sent to the other replicas in parallel. The coordinator waits for their responses, and
 * deactivates replicas that missed the write before it reports success. It does not wait for a
 * Listener, unless the write consistency factor needs it.
 */
final class WriteCoordinator {
  private final ReplicaSetTracker sets;
  private final ReplicaDeactivator deactivation;
  private final Scheduler scheduler;
  private final WritesInFlight inFlight = new WritesInFlight();

  WriteCoordinator(ReplicaSetTracker sets, ReplicaDeactivator deactivation, Scheduler scheduler) {
    this.sets = sets;
    this.deactivation = deactivation;
    this.scheduler = scheduler;
  }

  /**
   * Writes the update to all replicas. The local replica acts as the leader and must be in sync.
   *
   * @param exclusive whether the response needs every in-sync replica, even without {@code wait} or
   *     a majority
   */
  CompletionStage<UpdateResult> write(
      ReplicaId id,
      ReplicaHandle local,
      ReplicaWriteRequest draft,
      WriteOptions options,
      WriteTerms terms,
      boolean exclusive) {
    if (ReplicaRoutingAndConsistencyRules.canReachFactor(sets.of(id))) {
      return begin(id, local, draft, options, terms, exclusive);
    }
    return deactivation
        .pending(id)
        .handle((_, _) -> sets.of(id))
        .thenCompose(now ->
            ReplicaRoutingAndConsistencyRules.canReachFactor(now) && local.leads()
                ? begin(id, local, draft, options, terms, exclusive)
                : reject(tooFew(id, now)));
  }

  private static Rejection tooFew(ReplicaId id, ReplicaSet set) {
    return new Rejection.Internal(
        ("Too few replicas of shard %s can be reached for write consistency factor %d, and the"
                + " peers cannot agree now that the others are Dead. Please retry.")
            .formatted(id.shard(), set.writeFactor()));
  }

  private CompletionStage<UpdateResult> begin(
      ReplicaId id,
      ReplicaHandle local,
      ReplicaWriteRequest draft,
      WriteOptions options,
      WriteTerms terms,
      boolean exclusive) {
    var set = sets.of(id);
    int demotions = local.demotions();
    var write = set.settings().isLinearizable() ? inFlight.begin(id) : null;
    var submission = local.writes().submit(draft, options.await(), terms);
    var here = profile(set.self(), submission.here(), options);
    return submission
        .copies()
        .thenApply(copies -> awaited(id, set, copies))
        .thenCompose(copies -> afterOthers(write, copies, gather(set, here, copies, options)))
        .thenCompose(outcomes ->
            new Completion(id, local, demotions, set, outcomes, options)
                .conclude(
                    exclusive,
                    exclusive || movesPoints(draft),
                    LeaderWrite.isBarrier(draft, terms)))
        .whenComplete((_, _) -> Optional.ofNullable(write).ifPresent(inFlight::end))
        .thenCombine(
            submission.effect(),
            (result, effect) ->
                withEffect(result, effect, options.await() || set.settings().isLinearizable()));
  }

  /** A Listener at the write's start may have become a transfer's target before it was sent. */
  private List<RemoteWriteCompletionFutures> awaited(
      ReplicaId id, ReplicaSet set, List<RemoteWriteCompletionFutures> copies) {
    if (!set.states().containsValue(ReplicaState.LISTENER)) {
      return copies;
    }
    var now = sets.of(id);
    return copies.stream()
        .filter(copy ->
            ReplicaRoutingAndConsistencyRules.isAwaited(set, copy.peer())
                || !now.isListening(copy.peer()))
        .toList();
  }

  /** Makes the outcomes of a linearizable write depend on the other unfinished ones. */
  private CompletionStage<List<WriteOutcome>> afterOthers(
      WritesInFlight.@Nullable Write write,
      List<RemoteWriteCompletionFutures> copies,
      CompletionStage<List<WriteOutcome>> outcomes) {
    if (write == null) {
      return outcomes;
    }
    Futures.results(
            copies.stream()
                .map(copy -> logged(copy.peer(), copy.progress(), Status.ACKNOWLEDGED))
                .toList())
        .thenAccept(write.logged::complete);
    return inFlight.merge(write, outcomes);
  }

  private static UpdateResult withEffect(
      UpdateResult result, WriteEffect effect, boolean reportsMissing) {
    if (effect.equals(WriteEffect.UNCERTAIN)) {
      throw new RejectedException(WriteEffect.UNCERTAIN_ERROR);
    }
    if (reportsMissing && effect.missing() != null) {
      throw new RejectedException(Rejection.NotFound.point(effect.missing()));
    }
    return new UpdateResult(result.operationId(), result.status(), effect.changed());
  }

  private static boolean movesPoints(ReplicaWriteRequest draft) {
    return draft instanceof ReplicaWriteRequest.Resolved(UpdateOperation.MergePoints _, _);
  }

  /** Collects the outcomes of all replicas, the local one first. */
  private CompletionStage<List<WriteOutcome>> gather(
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
  private CompletableFuture<WriteOutcome> profile(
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

  /** Returns the outcome at one replica. The future never fails. */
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
        .handle((operation, failure) -> new Applied(operation, failure))
        .thenCompose(end -> end.after(peer, logged));
  }

  /** The result of applying an operation that was logged. */
  private record Applied(@Nullable Long operation, @Nullable Throwable failure) {
    CompletionStage<WriteOutcome> after(PeerId peer, CompletableFuture<WriteOutcome> logged) {
      if (operation != null) {
        return CompletableFuture.completedFuture(done(peer, operation, Status.COMPLETED));
      }
      var cause = cause(failure);
      return logged.thenApply(first -> {
        if (!(first instanceof WriteOutcome.Done(_, var result))) {
          return first;
        }
        if (cause instanceof TimeoutException) {
          return new WriteOutcome.Done(
              peer, new UpdateResult(result.operationId(), Status.WAIT_TIMEOUT));
        }
        return cause instanceof RejectedException rejected
            ? new WriteOutcome.Rejected(peer, rejected.rejection())
            : failed(peer, cause);
      });
    }
  }

  private static WriteOutcome done(PeerId peer, long operation, Status status) {
    return new WriteOutcome.Done(peer, new UpdateResult(operation, status));
  }

  private static WriteOutcome failed(PeerId peer, @Nullable Throwable failure) {
    var cause = cause(failure);
    if (cause instanceof StaleLeaderException outdated) {
      return new WriteOutcome.Outdated(peer, outdated.rejection());
    }
    return cause instanceof RejectedException rejected
        ? new WriteOutcome.Failed(peer, rejected.rejection())
        : new WriteOutcome.Failed(peer, new Rejection.Internal(String.valueOf(message(cause))));
  }

  private static @Nullable String message(@Nullable Throwable cause) {
    return cause == null ? null : cause.getMessage();
  }

  private static @Nullable Throwable cause(@Nullable Throwable failure) {
    return failure == null ? null : Futures.cause(failure);
  }

  /** The final phase of a write, after all replicas have reported their outcome. */
  private final class Completion {
    private final ReplicaId id;
    private final ReplicaStatus local;
    private final int demotions;
    private final ReplicaSet set;
    private final List<WriteOutcome> outcomes;
    private final WriteOptions options;

    Completion(
        ReplicaId id,
        ReplicaStatus local,
        int demotions,
        ReplicaSet set,
        List<WriteOutcome> outcomes,
        WriteOptions options) {
      this.id = id;
      this.local = local;
      this.demotions = demotions;
      this.set = set;
      this.outcomes = outcomes;
      this.options = options;
    }

    /**
     * Computes the client's response after deactivating the replicas that missed the write.
     *
     * @param exclusive whether even a response without {@code wait}, or an error, awaits that
     * @param needsAll whether every serving replica must have the write, regardless of the write
     *     consistency factor
     * @param barrier whether the write stores nothing, and so needs no minimum of copies
     */
    CompletionStage<UpdateResult> conclude(boolean exclusive, boolean needsAll, boolean barrier) {
      if (local.demotions() != demotions) {
        return outdated();
      }
      var verdict = ReplicaRoutingAndConsistencyRules.judge(set, outcomes);
      var deactivated =
          Futures.all(
              verdict.deactivate().stream()
                  .map(failed ->
                      deactivation.deactivate(
                          id, failed.peer(), "it missed a write: " + failed.rejection().text())));
      if (!barrier
          && verdict.rejection().isEmpty()
          && !ReplicaRoutingAndConsistencyRules.reachedMinInSync(set, outcomes)) {
        return reject(ReplicaRoutingAndConsistencyRules.tooFewLogged(id, set));
      }
      var error = verdict.rejection();
      // A missing point is a result too, and an exclusive write must not report it from stale data.
      if (exclusive
          ? error.filter(rejection -> !(rejection instanceof Rejection.NotFound)).isPresent()
          : !options.await() || error.isPresent()) {
        return respond(verdict);
      }
      if (verdict.failed().isEmpty() && sets.of(id).disabled().isEmpty()) {
        return committed(verdict);
      }
      return deactivated
          .thenCompose(_ -> deactivation.pending(id))
          .handle((_, failure) -> failure)
          .thenCompose(
              failure -> failure == null ? committed(verdict) : uncommitted(verdict, needsAll));
    }

    /**
     * Builds the client's response after Raft has marked the failed replicas Dead. The write
     * succeeds only if every in-sync replica has it.
     */
    private CompletionStage<UpdateResult> committed(ReplicatedWriteResult verdict) {
      if (local.demotions() != demotions) {
        return outdated();
      }
      var lacking = ReplicaRoutingAndConsistencyRules.missingWrite(sets.of(id), outcomes);
      return lacking.isEmpty()
          ? deactivation.propagated(id).thenCompose(_ -> respond(verdict))
          : reject(deactivationTimeout(lacking.getFirst(), "it became complete meanwhile"));
    }

    /**
     * Computes the response to a write when Raft cannot mark failed replicas Dead. If this write
     * failed on a replica, the response is an error. If replicas failed only earlier, the write
     * succeeds when the remaining ones meet the write consistency factor and {@code needsAll} is
     * false.
     */
    private CompletionStage<UpdateResult> uncommitted(
        ReplicatedWriteResult verdict, boolean needsAll) {
      if (verdict.failed().isEmpty()) {
        var now = sets.of(id);
        return !needsAll && ReplicaRoutingAndConsistencyRules.reachedFactor(now, outcomes)
            ? respond(verdict)
            : reject(tooFew(id, now));
      }
      var first = verdict.deactivate().getFirst();
      return reject(deactivationTimeout(first.peer(), first.rejection().text()));
    }

    private Rejection deactivationTimeout(PeerId peer, String reason) {
      return new Rejection.Internal(
          ("Some replica of shard %s failed to apply operation and deactivation timed out."
                  + " Consistency of this update is not guaranteed. Please retry. Failed peer: %s,"
                  + " error: %s")
              .formatted(id.shard(), peer, reason));
    }

    private CompletionStage<UpdateResult> outdated() {
      return CompletableFuture.failedFuture(
          new StaleLeaderException(
              new Rejection.ShardUnavailable(
                  "the replica of shard " + id.shard() + " was deactivated meanwhile")));
    }
  }

  private static CompletionStage<UpdateResult> respond(ReplicatedWriteResult verdict) {
    var result = verdict.result();
    return result != null
        ? CompletableFuture.completedFuture(result)
        : reject(verdict.rejection().orElseThrow());
  }

  private static CompletionStage<UpdateResult> reject(Rejection rejection) {
    return CompletableFuture.failedFuture(new RejectedException(rejection));
  }
}
