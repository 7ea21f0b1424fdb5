package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.model.Reach;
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
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Replicates a write that the local replica leads, and decides when it is acknowledged.
/// Thread-safe.
///
/// ## Terms
///
/// - The *factor* is the collection's `write_consistency_factor`. It falls with the number of
///   in-sync replicas, while `sampo_min_in_sync` is a minimum that does not.
/// - A write *awaits* every replica that it was sent to, except the Listeners, which serve no
///   reads, as far as the factor does not need them.
/// - A replica's *outcome* is that it has logged the write, or has failed to. With `wait`, it is
///   known only when the replica has also applied the write, or the write's timeout has passed.
/// - A replica that has missed a write is *disabled* at once: this peer sends it nothing more. It
///   is *deactivated* when the catalog has it as Dead. Until then it counts as in sync.
/// - The leader is *demoted* when it falls out of sync, or may have missed a write. It is *deposed*
///   when a replica refuses its write because that replica knows of a later leader.
/// - A write is *mergeable* if it has no epoch, is not exclusive, and holds no copies of points,
///   whose sender would then delete the originals.
///
/// ## Steps of a write
///
/// 1. If too few replicas are usable for the write consistency factor, the write waits for the
///    pending deactivations, which lower the number needed. If that does not help, it fails.
/// 2. The local replica stamps and logs it, and sends it to the others in parallel.
/// 3. The {@link WriteOutcomeCollector} waits for the outcome at each awaited replica.
/// 4. The write fails if its leader is demoted or deposed. Otherwise the {@link ReplicaDeactivator}
///    disables the replicas that have missed it, and proposes them as Dead. It then fails if too
///    few have logged it for the factor or, unless it is a barrier, for `sampo_min_in_sync`.
/// 5. The write waits until all disabled replicas of the shard are deactivated:
///
/// | deactivation | and | response |
/// |---|---|---|
/// | done, or none needed | all in-sync replicas have the write | success |
/// | done, or none needed | one became in sync without it, or the leader is demoted | error |
/// | failed | it is mergeable and meets the factor, and this peer acts alone | success |
/// | failed | otherwise | error |
///
/// The first row also waits until the other peers know the Dead states, because they may still read
/// from a replica that the leader cannot reach. A success becomes an error at the very end if the
/// write has `wait` or is linearizable and the leader has found a point missing, or if the write
/// has the idempotency key of an earlier one whose result is unknown.
///
/// ## Invariants
///
/// - An acknowledged write is in the WAL of as many replicas as the factor, or of all in-sync ones
///   if they are fewer. A disabled replica lowers that number only once it is deactivated.
/// - It is in the WAL of every replica that is committed as in sync, unless its peer {@linkplain
///   Reach#actsAlone acts alone}. So every later leader has a write that had an epoch.
/// - A response with `wait` never has the status `acknowledged`: each replica that has logged the
///   write has applied it, is a Listener, or is reported by `wait_timeout`.
/// - A write that has passed step 2 may take effect, whatever its response.
///
/// See `docs/contributing/protocols.md#writes` for the steps before these, and {@link
/// ReplicaRoutingAndConsistencyRules} for the numbers of replicas.
final class WriteCoordinator {
  private final ReplicaSetTracker sets;
  private final ReplicaDeactivator deactivation;
  private final ClusterMembershipView peers;
  private final WriteOutcomeCollector collector;
  private final WritesInFlight inFlight = new WritesInFlight();

  WriteCoordinator(
      ReplicaSetTracker sets,
      ReplicaDeactivator deactivation,
      ClusterMembershipView peers,
      Scheduler scheduler) {
    this.sets = sets;
    this.deactivation = deactivation;
    this.peers = peers;
    this.collector = new WriteOutcomeCollector(scheduler);
  }

  /** Writes the update to all replicas. The local replica must be in sync. */
  CompletionStage<UpdateResult> write(
      ReplicaId id,
      ReplicaHandle local,
      ReplicaWriteRequest draft,
      WriteOptions options,
      WriteTerms terms,
      LeaderWrite.Order order) {

    if (ReplicaRoutingAndConsistencyRules.canReachFactor(sets.of(id))) {
      return begin(id, local, draft, options, terms, order);
    }
    return deactivation
        .pending(id)
        .handle((_, _) -> sets.of(id))
        .thenCompose(now ->
            ReplicaRoutingAndConsistencyRules.canReachFactor(now) && local.leads()
                ? begin(id, local, draft, options, terms, order)
                : reject(tooFew(id, now)));
  }

  private static Rejection tooFew(ReplicaId id, ReplicaSet set) {
    return new Rejection.Unavailable(
        ("Too few replicas of shard %s can be reached (write consistency factor %d), and the"
                + " peers cannot agree now that the others are Dead. Please retry.")
            .formatted(id.shard(), set.writeFactor()));
  }

  private CompletionStage<UpdateResult> begin(
      ReplicaId id,
      ReplicaHandle local,
      ReplicaWriteRequest draft,
      WriteOptions options,
      WriteTerms terms,
      LeaderWrite.Order order) {
    var set = sets.of(id);
    boolean isBarrier = LeaderWrite.isBarrier(draft, terms);
    boolean isMergeable =
        terms.tag().epoch() == 0
            && order != LeaderWrite.Order.EXCLUSIVE
            && !(draft instanceof ReplicaWriteRequest.Resolved(UpdateOperation.MergePoints _, _));
    int demotions = local.demotions();
    boolean isOrdered = terms.tag().epoch() > 0 || set.settings().isLinearizable();
    var write = isOrdered ? inFlight.begin(id) : null;
    var submission = local.writes().submit(draft, options.await(), terms);
    var here = collector.profile(set.self(), submission.here(), options);
    return submission
        .copies()
        .thenApply(copies -> awaited(id, set, copies))
        .thenCompose(
            copies -> afterOthers(write, copies, collector.gather(set, here, copies, options)))
        .thenCompose(outcomes ->
            new Completion(id, local, demotions, set, outcomes, options)
                .conclude(isBarrier, isMergeable))
        .whenComplete((_, _) -> Optional.ofNullable(write).ifPresent(inFlight::end))
        .thenCombine(
            submission.effect(),
            (result, effect) ->
                withEffect(result, effect, options.await() || set.settings().isLinearizable()));
  }

  /**
   * Returns the copies whose outcomes the write awaits. They include a replica that was a Listener
   * in {@code set} and no longer is: as a transfer's target, it may be in sync before the response.
   */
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

  /**
   * Counts an ordered write as failed at each replica that fails to log another unfinished one. A
   * replica that logs in any order could otherwise become the leader with this write, but without
   * an earlier one that its condition has seen.
   *
   * @param write {@code null} if the write is not ordered
   */
  private CompletionStage<List<WriteOutcome>> afterOthers(
      WritesInFlight.@Nullable Write write,
      List<RemoteWriteCompletionFutures> copies,
      CompletionStage<List<WriteOutcome>> outcomes) {
    if (write == null) {
      return outcomes;
    }
    WriteOutcomeCollector.gatherLogged(copies).thenAccept(write.logged::complete);
    return inFlight.merge(write, outcomes);
  }

  /** Adds what the leader found when it evaluated the write, or throws it as the write's error. */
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

  /** Steps 4 and 5 of one write. {@code set} and {@code demotions} are as of its start. */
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

    CompletionStage<UpdateResult> conclude(boolean isBarrier, boolean isMergeable) {
      if (local.demotions() != demotions) {
        return outdated();
      }
      var verdict = ReplicaRoutingAndConsistencyRules.judge(set, outcomes);
      assert !options.await()
              || verdict.result() == null
              || verdict.result().status() != Status.ACKNOWLEDGED
          : "a write with wait is only acknowledged: " + outcomes;
      var deactivated =
          Futures.all(
              verdict.deactivate().stream()
                  .map(failed ->
                      deactivation.deactivate(
                          id, failed.peer(), "it missed a write: " + failed.rejection().text())));
      if (!isBarrier
          && verdict.rejection().isEmpty()
          && !ReplicaRoutingAndConsistencyRules.reachedMinInSync(set, outcomes)) {
        return reject(ReplicaRoutingAndConsistencyRules.tooFewLogged(id, set));
      }
      // A missing point is a result too, which a deposed leader may have found in stale data.
      if (verdict.rejection().filter(error -> !(error instanceof Rejection.NotFound)).isPresent()) {
        return respond(id, verdict);
      }
      if (verdict.failed().isEmpty() && sets.of(id).disabled().isEmpty()) {
        return afterDeactivation(verdict);
      }
      return deactivated
          .thenCompose(_ -> deactivation.pending(id))
          .handle((_, failure) -> failure)
          .thenCompose(failure ->
              failure == null
                  ? afterDeactivation(verdict)
                  : afterFailedDeactivation(isMergeable, verdict));
    }

    /** Responds when no disabled replica counts as in sync any more. */
    private CompletionStage<UpdateResult> afterDeactivation(ReplicatedWriteResult verdict) {
      if (local.demotions() != demotions) {
        return outdated();
      }
      var lacking = ReplicaRoutingAndConsistencyRules.missingWrite(sets.of(id), outcomes);
      return lacking.isEmpty()
          ? deactivation.propagated(id).thenCompose(_ -> respond(id, verdict))
          : reject(deactivationTimeout(lacking.getFirst(), "it became complete meanwhile"));
    }

    /** Responds when a replica cannot be marked Dead, for example without a majority. */
    private CompletionStage<UpdateResult> afterFailedDeactivation(
        boolean isMergeable, ReplicatedWriteResult verdict) {
      var now = sets.of(id);
      if (isMergeable
          && peers.reach().actsAlone()
          && local.demotions() == demotions
          && ReplicaRoutingAndConsistencyRules.reachedFactor(now, outcomes)) {
        return respond(id, verdict);
      }
      if (verdict.failed().isEmpty()) {
        return reject(tooFew(id, now));
      }
      var first = verdict.deactivate().getFirst();
      return reject(deactivationTimeout(first.peer(), first.rejection().text()));
    }

    private Rejection deactivationTimeout(PeerId peer, String reason) {
      return new Rejection.Unavailable(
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

  private static CompletionStage<UpdateResult> respond(
      ReplicaId id, ReplicatedWriteResult verdict) {
    var result = verdict.result();
    if (result != null) {
      return CompletableFuture.completedFuture(result);
    }
    var error = verdict.rejection().orElseThrow();
    return reject(
        error instanceof Rejection.Unavailable ? error.about("shard " + id.shard()) : error);
  }

  private static CompletionStage<UpdateResult> reject(Rejection rejection) {
    return RejectedException.failed(rejection);
  }
}
