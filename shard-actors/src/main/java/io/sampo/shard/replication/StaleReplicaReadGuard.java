package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaFreshness;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ReplicaReadinessRule.CatchUpResponse;
import io.sampo.shard.replication.ReplicaReadinessRule.Connectivity;
import io.sampo.shard.replication.ReplicaReadinessRule.Verdict;
import io.sampo.shard.replication.ReplicationComponents.Dependencies;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Keeps a replica that may be behind from serving, until it has fetched what it lacks. The catalog
/// cannot do that: a peer that was away, or whose disk is sick, may not know yet that its replica
/// is Dead. Thread-safe.
///
/// ## Terms
///
/// - A *stale* replica serves no reads and leads no writes, whatever its {@link ReplicaState}. It
///   still logs the writes of other leaders.
/// - It is also *behind* if it is known to lack a write: a leader has withdrawn it, it has failed
///   to log what it fetched, or an in-sync replica's WAL did not suffice.
/// - A peer *follows the log* while it receives the changes of the catalog.
///
/// ## States of a replica
///
/// | from | to | when |
/// |---|---|---|
/// | | Stale | It opens. |
/// | Serving | Stale | Its peer was paused, has regained a majority, or its consensus has failed. |
/// | Serving | Stale | It has failed to log a write, or a leader has withdrawn it. |
/// | Serving | Stale | Its peer is starting, and learns of another in-sync replica. |
/// | Serving | Stale | Its peer does not follow the log, and a recheck does not end in serving. |
/// | Stale | Serving | Step 3 allows it, or it is the shard's only replica. |
///
/// ## Steps of a catch-up
///
/// 1. It waits while the replica is dropped or is being replaced by a full copy, and then for its
///    turn in a {@link PacedTaskQueue}. A replica that a request needs goes first.
/// 2. {@link WalCatchUp} fetches from all other replicas, also from Dead ones, which may have taken
///    writes in a partition. Listeners are asked only if no other replica is in sync.
/// 3. {@link ReplicaReadinessRule} decides from the responses whether the replica serves, or starts
///    again at step 1. If an in-sync replica's WAL did not suffice, it also proposes itself as
///    Dead.
/// 4. A peer that does not follow the log would not learn of a Dead state. Its replica serves only
///    while no in-sync one responds, and steps 1 to 3 *recheck* that every second.
///
/// ## Reads that may still be stale
///
/// - Those before the replica is marked stale. A replica that is cut off cannot tell that it misses
///   writes, and serves its side of the partition.
/// - Those after the wait for an in-sync replica has timed out, so that a sole survivor can serve.
///   The wait is 3 s. It is 10 s if that replica is still opening, or if this peer reaches a
///   majority without following the log. {@link #markAllStale} shortens both by 2 s. A replica that
///   is behind and reaches no in-sync one waits without limit, unless its peer has current
///   metadata.
///
/// ## Invariants
///
/// - A replica has at most one catch-up at a time, which owns its entry in `staleSince`.
/// - A replica that is marked stale again during steps 2 and 3 does not serve on their responses.
///   So it serves only after requests that were sent after the last cause.
/// - Whatever the time, it does not serve on responses that show it to lack operations, or by which
///   it needs a recovery.
///
/// See `docs/contributing/protocols.md#stale-replicas`.
public final class StaleReplicaReadGuard {

  /** The pause before the next attempt of a catch-up. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The pause before a recheck, and before an attempt that waits for a disk or a full copy. */
  private static final Duration LATER_PAUSE = Duration.ofSeconds(1);

  /**
   * The timeout for fetching operations from an out-of-sync replica. It is short because the local
   * replica serves no reads until the fetch ends.
   */
  private static final Duration OUT_OF_SYNC_TIMEOUT = Duration.ofSeconds(2);

  private final ReplicaRegistry replicas;
  private final ReplicaSetTracker sets;
  private final WalCatchUp catchUp;
  private final ReplicaDeactivator deactivation;
  private final ClusterMembershipView peers;
  private final Scheduler scheduler;
  private final Executor executor;
  private final PacedTaskQueue<ReplicaId> attempts;

  /** The time at which each replica that is catching up was last marked stale. */
  private final Map<ReplicaId, Long> staleSince = new ConcurrentHashMap<>();

  /**
   * The replicas that are behind. Each cause leaves a new mark, so that a catch-up can remove the
   * one that it has seen, and keep one that a withdrawal has set meanwhile.
   */
  private final Map<ReplicaId, Object> behind = new ConcurrentHashMap<>();

  /** The other in-sync replicas of each shard, while this peer is {@link #starting}. */
  private final Map<ReplicaId, List<PeerId>> sources = new ConcurrentHashMap<>();

  /** True until this process first has current metadata. */
  private volatile boolean starting = true;

  /** The metadata index at which {@link #sources} were last compared. */
  private volatile long comparedIndex = -1;

  StaleReplicaReadGuard(
      ReplicaSetTracker sets,
      WalCatchUp catchUp,
      ReplicaDeactivator deactivation,
      Dependencies dependencies) {
    this.scheduler = dependencies.scheduler();
    this.replicas = dependencies.replicas();
    this.sets = sets;
    this.catchUp = catchUp;
    this.deactivation = deactivation;
    this.peers = dependencies.peers();
    this.executor = dependencies.executor();
    attempts = new PacedTaskQueue<>(scheduler, executor);
  }

  /** Makes every replica that opens catch up with its peers before it serves reads. */
  public void start() {
    replicas.onOpened(id -> {
      if (starting) {
        sources.putIfAbsent(id, sets.of(id).othersInSync());
      }
      confirm(id);
    });
    replicas.onMissedWrite(this::onMissedWrite);
    replicas.onNeeded(attempts::prioritize);
    replicas.all().keySet().forEach(this::confirm);
    sets.committed().listen(this::onMetadataChange);
    awaitCurrentMetadata();
  }

  private void awaitCurrentMetadata() {
    onMetadataChange();
    if (peers.isUpToDate()) {
      starting = false;
      sources.clear();
    } else {
      scheduler.later(PAUSE, executor, this::awaitCurrentMetadata);
    }
  }

  /**
   * Repeats a catch-up if a starting peer learns of another in-sync replica. The peer's volume may
   * be an old copy, and that replica then has writes that this one has lost.
   */
  private void onMetadataChange() {
    long index = sets.index();
    if (!starting || index == comparedIndex) {
      return;
    }
    comparedIndex = index;
    replicas
        .all()
        .forEach((id, replica) -> {
          var now = sets.of(id).othersInSync();
          var before = sources.put(id, now);
          if (before != null && !before.containsAll(now)) {
            replica.freshness().markStale();
            confirm(id);
          }
        });
  }

  /**
   * Marks a replica stale after it failed to append a replicated write to its WAL. Otherwise it
   * would serve reads without that write.
   */
  private void onMissedWrite(ReplicaId id) {
    if (sets.hasOthers(id)) {
      replicas.find(id).map(ReplicaHandle::freshness).ifPresent(ReplicaFreshness::markStale);
      confirm(id);
    }
  }

  /**
   * Keeps a replica from serving reads, because a leader has stopped waiting for it. It serves
   * again once it has caught up. Neither blocks nor touches the disk, which may hang.
   */
  public void withdraw(ReplicaId id) {
    if (replicas.find(id).isPresent() && sets.hasOthers(id)) {
      behind.put(id, new Object());
      onMissedWrite(id);
    }
  }

  /**
   * Marks all replicated shards stale, because this process was paused or lost contact with
   * consensus and may have missed writes. With thousands of replicas on a busy machine, this takes
   * longer than the gap between heartbeats that counts as a pause.
   */
  public void markAllStale() {
    // Backdate the check to shorten the wait for unreachable peers. The full wait is needed only at
    // startup, when it is not yet known which peers are alive.
    long sinceNanos =
        scheduler.nanoTime() - ReplicaReadinessRule.UNREACHABLE_TIMEOUT.toNanos() * 2 / 3;
    var begun = new ArrayList<ReplicaId>();
    replicas
        .all()
        .forEach((id, replica) -> {
          if (sets.hasOthers(id)) {
            replica.freshness().markStale();
            if (!replica.isCaughtUp() && staleSince.put(id, sinceNanos) == null) {
              begun.add(id);
            }
          }
        });
    // One task starts all catch-ups, because a task for each would compete with the marking.
    if (!begun.isEmpty()) {
      executor.execute(() -> begun.forEach(this::attempt));
    }
  }

  /** Starts a catch-up for a stale replica, unless one is already running. */
  private void confirm(ReplicaId id) {
    if (replicas.find(id).filter(replica -> !replica.isCaughtUp()).isPresent()
        && staleSince.put(id, scheduler.nanoTime()) == null) {
      executor.execute(() -> attempt(id));
    }
  }

  private void attempt(ReplicaId id) {
    assert staleSince.containsKey(id) : "the catch-up of " + id + " has already ended";
    var set = sets.of(id);
    if (!set.states().containsKey(set.self()) && replicas.find(id).isPresent()) {
      // The replica was dropped. It must not serve until it is deleted or assigned again.
      scheduler.later(PAUSE, executor, () -> attempt(id));
      return;
    }
    if (sets.isBeingReplaced(id)) {
      // Postpone the catch-up: a running full copy already delivers the missing operations.
      replicas
          .find(id)
          .filter(ReplicaStatus::isCaughtUp)
          .map(ReplicaHandle::freshness)
          .ifPresent(ReplicaFreshness::markStale);
      sets.awaitCopy(id, LATER_PAUSE).whenCompleteAsync((_, _) -> attempt(id), executor);
      return;
    }
    attempts.submit(id, () -> askAll(id));
  }

  private CompletionStage<?> askAll(ReplicaId id) {
    var set = sets.of(id);
    int demotions = replicas.find(id).map(ReplicaStatus::demotions).orElse(0);
    var asked =
        set.states().entrySet().stream()
            .filter(entry -> !entry.getKey().equals(set.self()))
            // A Listener may be far away, and matters only as the sole other copy.
            .filter(entry -> !set.isListening(entry.getKey()) || set.othersInSync().isEmpty())
            .map(entry -> ask(id, entry.getKey(), entry.getValue()))
            .toList();
    return Futures.all(asked)
        .whenCompleteAsync(
            (_, _) -> conclude(id, demotions, asked.stream().map(CompletableFuture::join).toList()),
            executor);
  }

  private CompletableFuture<CatchUpResponse> ask(ReplicaId id, PeerId peer, ReplicaState state) {
    return state.isActive() ? catchUpFromInSync(id, peer) : catchUpFromOutOfSync(id, peer);
  }

  /** Catches up from an out-of-sync replica, which may have taken writes before it became Dead. */
  private CompletableFuture<CatchUpResponse> catchUpFromOutOfSync(ReplicaId id, PeerId peer) {
    if (!peers.allows(PeerUse.CALL, peer)) {
      return CompletableFuture.completedFuture(CatchUpResponse.OUT_OF_SYNC);
    }
    var said =
        catchUp
            .from(peer, id)
            .handle((result, failure) ->
                failure == null ? outOfSyncResponse(result) : CatchUpResponse.OUT_OF_SYNC);
    return scheduler
        .within(OUT_OF_SYNC_TIMEOUT, said.toCompletableFuture())
        .exceptionally(_ -> CatchUpResponse.OUT_OF_SYNC);
  }

  /**
   * Classifies the result of a catch-up from a source replica that is listed as out of sync. The
   * state that the source reports for the local replica is also considered, because this peer's
   * metadata may be stale.
   */
  private CatchUpResponse outOfSyncResponse(WalCatchUp.Result result) {
    return switch (result) {
      case WalCatchUp.Result.LogFailed _ -> CatchUpResponse.LOG_FAILED;
      case WalCatchUp.Result.CaughtUp(_, var yours) -> outOfSyncResponse(yours);
      case WalCatchUp.Result.WalTruncated(var yours) -> outOfSyncResponse(yours);
      case WalCatchUp.Result.Orphans(_, var yours) -> outOfSyncResponse(yours);
    };
  }

  private CatchUpResponse outOfSyncResponse(Optional<ReplicaState> yours) {
    return followsLog() || servesAs(yours)
        ? CatchUpResponse.OUT_OF_SYNC
        : CatchUpResponse.NEEDS_RECOVERY;
  }

  /** Returns true unless the other peer knows the local replica as out of sync. */
  private static boolean servesAs(Optional<ReplicaState> yours) {
    return yours.isEmpty() || yours.get().isActive();
  }

  /** Returns true if both peers know the local replica as a Listener, which need not ask again. */
  private boolean listensAs(ReplicaId id, Optional<ReplicaState> yours) {
    return yours.equals(Optional.of(ReplicaState.LISTENER)) && sets.of(id).isListening(sets.self());
  }

  private CompletableFuture<CatchUpResponse> catchUpFromInSync(ReplicaId id, PeerId peer) {
    return catchUp
        .from(peer, id)
        .handle((result, failure) ->
            failure == null
                ? switch (result) {
                  case WalCatchUp.Result.CaughtUp(_, var yours) ->
                      servesAs(yours) || listensAs(id, yours)
                          ? CatchUpResponse.CAUGHT_UP
                          : CatchUpResponse.NEEDS_RECOVERY;
                  case WalCatchUp.Result.WalTruncated _ -> CatchUpResponse.WAL_TRUNCATED;
                  case WalCatchUp.Result.Orphans _ -> CatchUpResponse.NOT_OPEN;
                  case WalCatchUp.Result.LogFailed _ -> CatchUpResponse.LOG_FAILED;
                }
                : pending(peer, failure))
        .toCompletableFuture();
  }

  /** Classifies a failed catch-up: a live peer that rejects it has not opened its replica yet. */
  private CatchUpResponse pending(PeerId peer, Throwable failure) {
    var cause = Futures.cause(failure);
    return cause instanceof RejectedException && peers.allows(PeerUse.CALL, peer)
        ? CatchUpResponse.NOT_OPEN
        : CatchUpResponse.UNREACHABLE;
  }

  /** Returns false if the other peers can mark a replica Dead without this peer learning of it. */
  private boolean followsLog() {
    return peers.allows(PeerUse.WORK, sets.self());
  }

  private Connectivity connectivity() {
    if (followsLog()) {
      return Connectivity.FOLLOWS_LOG;
    }
    return peers.hasQuorum() ? Connectivity.MAJORITY : Connectivity.NO_QUORUM;
  }

  /**
   * Acts on the peers' catch-up responses: lets the replica serve reads, retries the catch-up, or
   * marks the replica Dead.
   */
  private void conclude(ReplicaId id, int demotions, List<CatchUpResponse> said) {
    var local = replicas.find(id);
    var since = staleSince.get(id);
    assert since != null : "another catch-up of " + id + " has run beside this one";
    if (local.isEmpty() || since == null) {
      behind.remove(id);
      staleSince.remove(id);
      confirm(id); // a replica that has just reopened found this catch-up still running
      return;
    }
    if (ReplicaReadinessRule.provesBehind(said)) {
      behind.put(id, new Object());
    }
    var mark = behind.get(id);
    var verdict =
        ReplicaReadinessRule.decide(
            mark != null ? ReplicaReadinessRule.whileBehind(said, peers.isUpToDate()) : said,
            local.get().demotions() != demotions,
            connectivity(),
            peers.isUpToDate(),
            Duration.ofNanos(scheduler.nanoTime() - since));
    var own = sets.of(id).states().get(sets.self());
    if (own == null) {
      attempt(id);
      return;
    }
    if (verdict == Verdict.GIVE_UP && ReplicaReadinessRule.mayMarkDead(own)) {
      deactivation.deactivate(
          id, sets.self(), "it is too far behind to catch up from another replica's WAL");
    }
    if (verdict != Verdict.SERVE) {
      if (local.get().isCaughtUp()) {
        local.get().freshness().markStale();
      }
      var pause = verdict == Verdict.ASK_AGAIN_LATER ? LATER_PAUSE : PAUSE;
      scheduler.later(pause, executor, () -> attempt(id));
      return;
    }
    assert !ReplicaReadinessRule.provesBehind(said) : id + " lacks operations: " + said;
    assert !said.contains(CatchUpResponse.NEEDS_RECOVERY) : id + " needs a recovery: " + said;
    if (mark != null) {
      behind.remove(id, mark);
    }
    staleSince.remove(id);
    if (!local.get().freshness().markCaughtUp(demotions)) {
      confirm(id);
      return;
    }
    if (!said.isEmpty() && !followsLog()) {
      scheduler.later(LATER_PAUSE, executor, () -> recheck(id));
    }
  }

  /**
   * Repeats the catch-up of a replica that is already serving reads. Used while this peer receives
   * no Raft updates, and so cannot learn that the replica was marked Dead.
   */
  private void recheck(ReplicaId id) {
    if (replicas.find(id).filter(ReplicaStatus::isCaughtUp).isPresent()
        && staleSince.putIfAbsent(
                id, scheduler.nanoTime() - ReplicaReadinessRule.STARTUP_TIMEOUT.toNanos())
            == null) {
      attempt(id);
    }
  }
}
