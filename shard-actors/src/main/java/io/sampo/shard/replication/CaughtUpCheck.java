package io.sampo.shard.replication;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.replication.CaughtUpRule.Hearing;
import io.sampo.shard.replication.CaughtUpRule.Said;
import io.sampo.shard.replication.CaughtUpRule.Verdict;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents stale reads from a replica that was offline. Before it serves, the replica fetches
 * missing operations from all other replicas. The Active ones must respond, unless they stay
 * unreachable for a while, so that a sole survivor can serve. Thread-safe.
 */
public final class CaughtUpCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CaughtUpCheck.class);

  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration LATER_PAUSE = Duration.ofSeconds(1);

  /** Timeout for out-of-sync replicas, which must not delay serving for long. */
  private static final Duration LONGEST_ASIDE = Duration.ofSeconds(2);

  private final ReplicaRegistry replicas;
  private final ReplicaSets sets;
  private final CatchUp catchUp;
  private final Deactivation deactivation;
  private final PeerView peers;
  private final LongSupplier nanoTime;
  private final Scheduler scheduler;
  private final Executor executor;

  /** For each replica being checked, when it was last marked stale. */
  private final Map<ReplicaId, Long> doubted = new ConcurrentHashMap<>();

  /** The replicas being checked that are known to miss operations. */
  private final Set<ReplicaId> behind = ConcurrentHashMap.newKeySet();

  public CaughtUpCheck(
      ReplicaRegistry replicas,
      ReplicaSets sets,
      CatchUp catchUp,
      Deactivation deactivation,
      PeerView peers,
      LongSupplier nanoTime,
      Scheduler scheduler,
      Executor executor) {
    this.nanoTime = nanoTime;
    this.scheduler = scheduler;
    this.replicas = replicas;
    this.sets = sets;
    this.catchUp = catchUp;
    this.deactivation = deactivation;
    this.peers = peers;
    this.executor = executor;
  }

  /** Starts checking every replica that opens. */
  public void start() {
    replicas.onOpened(this::confirm);
    replicas.onLacking(this::lacks);
    replicas.all().keySet().forEach(this::confirm);
  }

  /**
   * Marks a replica stale after it failed to log a replicated write, so that reads do not miss the
   * write.
   */
  private void lacks(ReplicaId id) {
    if (sets.hasOthers(id)) {
      replicas.find(id).ifPresent(ReplicaHandle::markStale);
      confirm(id);
    }
  }

  /**
   * Marks all replicated shards stale, because this process was paused or lost contact with
   * consensus and may have missed writes.
   */
  public void mayLack() {
    replicas
        .all()
        .forEach(
            (id, replica) -> {
              if (sets.hasOthers(id)) {
                replica.markStale();
                // Peer liveness is already known, so a shorter wait suffices.
                confirm(
                    id,
                    nanoTime.getAsLong()
                        - CaughtUpRule.LONGEST_SILENCE.dividedBy(3).multipliedBy(2).toNanos());
              }
            });
  }

  private void confirm(ReplicaId id) {
    confirm(id, nanoTime.getAsLong());
  }

  /** Starts a check. If one is already running, only its timeout restarts. */
  private void confirm(ReplicaId id, long doubtedNanos) {
    if (replicas.find(id).filter(replica -> !replica.isCaughtUp()).isPresent()
        && doubted.put(id, doubtedNanos) == null) {
      executor.execute(() -> attempt(id));
    }
  }

  private void attempt(ReplicaId id) {
    var set = sets.of(id);
    if (!set.states().containsKey(set.self()) && replicas.find(id).isPresent()) {
      // The replica was dropped. It must not serve until it is deleted or assigned again.
      scheduler.later(PAUSE, executor, () -> attempt(id));
      return;
    }
    if (sets.isCopiedAnew(id)) {
      // A catch-up now would fetch operations that the running copy brings anyway.
      replicas.find(id).filter(ReplicaHandle::isCaughtUp).ifPresent(ReplicaHandle::markStale);
      sets.awaitCopy(id, LATER_PAUSE).whenCompleteAsync((_, _) -> attempt(id), executor);
      return;
    }
    int epoch = replicas.find(id).map(ReplicaHandle::leadershipEpoch).orElse(0);
    var asked =
        set.states().entrySet().stream()
            .filter(entry -> !entry.getKey().equals(set.self()))
            .map(entry -> ask(id, entry.getKey(), entry.getValue()))
            .toList();
    CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .whenCompleteAsync(
            (_, _) -> conclude(id, epoch, asked.stream().map(CompletableFuture::join).toList()),
            executor);
  }

  private CompletableFuture<Said> ask(ReplicaId id, PeerId peer, ReplicaState state) {
    return state.isActive() ? askComplete(id, peer) : askIncomplete(id, peer);
  }

  /**
   * Catches up from an out-of-sync replica, which may have accepted writes alone before it was
   * marked Dead.
   */
  private CompletableFuture<Said> askIncomplete(ReplicaId id, PeerId peer) {
    if (!peers.isAlive(peer)) {
      return CompletableFuture.completedFuture(Said.ASIDE);
    }
    var said =
        catchUp
            .from(peer, id)
            .handle((result, failure) -> failure == null ? incomplete(result) : Said.ASIDE);
    return scheduler
        .within(LONGEST_ASIDE, said.toCompletableFuture())
        .exceptionally(_ -> Said.ASIDE);
  }

  /**
   * Interprets the response of a replica that this peer believes to be out of sync. If this peer's
   * metadata is stale, the roles may be reversed by now.
   */
  private Said incomplete(CatchUp.Result result) {
    return switch (result) {
      case CatchUp.Result.NotTaken _ -> Said.NOT_TAKEN;
      case CatchUp.Result.Even(_, var yours) -> incomplete(yours);
      case CatchUp.Result.GivenUp(var yours) -> incomplete(yours);
    };
  }

  private Said incomplete(Optional<ReplicaState> yours) {
    return peers.isInformed() || servesAs(yours) ? Said.ASIDE : Said.NOT_YOU;
  }

  private static boolean servesAs(Optional<ReplicaState> yours) {
    return yours.isEmpty() || yours.get().isActive();
  }

  private CompletableFuture<Said> askComplete(ReplicaId id, PeerId peer) {
    return catchUp
        .from(peer, id)
        .handle(
            (result, failure) ->
                failure == null
                    ? switch (result) {
                      case CatchUp.Result.Even(_, var yours) ->
                          servesAs(yours) ? Said.EVEN : Said.NOT_YOU;
                      case CatchUp.Result.GivenUp _ -> Said.TOO_FAR;
                      case CatchUp.Result.NotTaken _ -> Said.NOT_TAKEN;
                    }
                    : unanswered(peer, failure))
        .toCompletableFuture();
  }

  private Said unanswered(PeerId peer, Throwable failure) {
    var cause = Failures.cause(failure);
    return cause instanceof RefusedException && peers.isAlive(peer) ? Said.NOT_YET : Said.GONE;
  }

  private Hearing hearing() {
    if (peers.isInformed()) {
      return Hearing.AGREEMENTS;
    }
    return peers.canAgree() ? Hearing.MAJORITY : Hearing.TOO_FEW;
  }

  /** Acts on the responses. They are discarded if the replica was marked stale again meanwhile. */
  private void conclude(ReplicaId id, int epoch, List<Said> said) {
    var local = replicas.find(id);
    var since = doubted.get(id);
    if (local.isEmpty() || since == null) {
      doubted.remove(id);
      behind.remove(id);
      return;
    }
    if (CaughtUpRule.provesBehind(said)) {
      behind.add(id);
    }
    var verdict =
        CaughtUpRule.decide(
            behind.contains(id) ? CaughtUpRule.whileBehind(said, peers.isUpToDate()) : said,
            local.get().leadershipEpoch() != epoch,
            hearing(),
            peers.isUpToDate(),
            Duration.ofNanos(nanoTime.getAsLong() - since));
    var own = sets.of(id).states().get(sets.self());
    if (own == null) {
      attempt(id);
      return;
    }
    if (verdict == Verdict.GIVE_UP && CaughtUpRule.mayGiveUp(own)) {
      LOG.info("replica of {} lacks more than the logs of others have", id);
      deactivation.deactivate(id, List.of(sets.self()));
    }
    if (verdict != Verdict.SERVE) {
      if (local.get().isCaughtUp()) {
        local.get().markStale();
      }
      var pause = verdict == Verdict.ASK_AGAIN_LATER ? LATER_PAUSE : PAUSE;
      scheduler.later(pause, executor, () -> attempt(id));
      return;
    }
    doubted.remove(id);
    behind.remove(id);
    if (!local.get().markCaughtUp(epoch)) {
      confirm(id);
      return;
    }
    if (!said.isEmpty() && !peers.isInformed()) {
      scheduler.later(LATER_PAUSE, executor, () -> lookAgain(id));
    }
  }

  /**
   * Repeats the check periodically while this peer receives no metadata updates. The replica keeps
   * serving meanwhile.
   */
  private void lookAgain(ReplicaId id) {
    if (replicas.find(id).filter(ReplicaHandle::isCaughtUp).isPresent()
        && doubted.putIfAbsent(id, nanoTime.getAsLong() - CaughtUpRule.LONGEST_WAIT.toNanos())
            == null) {
      attempt(id);
    }
  }
}
