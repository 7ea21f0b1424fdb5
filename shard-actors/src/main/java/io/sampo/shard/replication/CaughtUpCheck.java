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
 * Keeps a replica that was away from answering with what it remembers: before it serves, it asks
 * all other replicas for what it lacks; those that are complete must answer, unless they are gone
 * for a while, so that the only survivor serves. Any thread.
 */
public final class CaughtUpCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CaughtUpCheck.class);

  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration LATER_PAUSE = Duration.ofSeconds(1);

  /** Those that are not complete keep nobody from serving. */
  private static final Duration LONGEST_ASIDE = Duration.ofSeconds(2);

  private final ReplicaRegistry replicas;
  private final ReplicaSets sets;
  private final CatchUp catchUp;
  private final Deactivation deactivation;
  private final PeerView peers;
  private final LongSupplier nanoTime;
  private final Scheduler scheduler;
  private final Executor executor;

  /** When the replicas that are looked after were doubted last. */
  private final Map<ReplicaId, Long> doubted = new ConcurrentHashMap<>();

  /** Those of them that another replica has shown to lack something. */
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

  /** From now on every replica that opens is confirmed. */
  public void start() {
    replicas.onOpened(this::confirm);
    replicas.onLacking(this::lacks);
    replicas.all().keySet().forEach(this::confirm);
  }

  /** A write of others could not be logged here: it is not to be missed in what is read here. */
  private void lacks(ReplicaId id) {
    if (sets.hasOthers(id)) {
      replicas.find(id).ifPresent(ReplicaHandle::markStale);
      confirm(id);
    }
  }

  /**
   * Others may have written without this peer: its process stood still for a while, or it hears no
   * more what they agree on.
   */
  public void mayLack() {
    replicas
        .all()
        .forEach(
            (id, replica) -> {
              if (sets.hasOthers(id)) {
                replica.markStale();
                // Who lives was known before: less silence says enough.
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

  /** Whoever is asked already is waited for as long as if that began now. */
  private void confirm(ReplicaId id, long doubtedNanos) {
    if (replicas.find(id).filter(replica -> !replica.isCaughtUp()).isPresent()
        && doubted.put(id, doubtedNanos) == null) {
      executor.execute(() -> attempt(id));
    }
  }

  private void attempt(ReplicaId id) {
    var set = sets.of(id);
    if (!set.states().containsKey(set.self()) && replicas.find(id).isPresent()) {
      // It was dropped, and must not serve until it is gone or agreed on anew.
      scheduler.later(PAUSE, executor, () -> attempt(id));
      return;
    }
    if (sets.isCopiedAnew(id)) {
      // To ask now would fetch from the others' logs all that the copy brings.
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

  /** Before the others declared it Dead it may have taken writes alone. */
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
   * As far as this peer knows. Where it does not hear what all agree on, the other may be complete
   * by now, and this peer's replica not any more.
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

  /** What was said before the replica was doubted anew is of no use. */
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
   * What the others agree on since is not heard here, so it is asked for now and then. The replica
   * serves meanwhile.
   */
  private void lookAgain(ReplicaId id) {
    if (replicas.find(id).filter(ReplicaHandle::isCaughtUp).isPresent()
        && doubted.putIfAbsent(id, nanoTime.getAsLong() - CaughtUpRule.LONGEST_WAIT.toNanos())
            == null) {
      attempt(id);
    }
  }
}
