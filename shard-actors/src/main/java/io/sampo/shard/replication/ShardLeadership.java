package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.StaleLeaderException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes local replicas the only leaders of their shards, on demand. As in PacificA (Lin et al.
 * 2008), a leader serves only after it has reconciled with all in-sync replicas:
 *
 * <ol>
 *   <li>It collects the last writes of replicas that are out of sync, such as a moved leader's.
 *   <li>It commits itself as the leader, which raises the shard's epoch.
 *   <li>Each replica applies that change, and so rejects the writes of earlier epochs.
 *   <li>It fetches their operations, and they fetch what they lack.
 * </ol>
 *
 * <p>If a replica drops out meanwhile, it may keep operations that the others lack. The steps are
 * then repeated, so that the others know that it is out before any write depends on that.
 * Thread-safe.
 */
public final class ShardLeadership {

  private static final Logger LOG = LoggerFactory.getLogger(ShardLeadership.class);

  /** Long enough for the election of a new coordinator. */
  private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(4);

  /** Each repetition follows a change of the replica set. */
  private static final int MAX_ROUNDS = 4;

  private static final int MIN_EVICTION_THRESHOLD = 100;

  /**
   * The error of a request on a peer that has just started or resumed. On an old copy of its
   * volume, it may not know the replicas that would fence it, or that its shard is gone.
   */
  public static final Rejection OUTDATED_METADATA =
      new Rejection.ShardUnavailable("this peer is waiting for current metadata");

  private final ReplicaSetTracker sets;
  private final LeaderElector elector;
  private final ReplicaExchange exchange;
  private final ReplicaDeactivator deactivation;
  private final ClusterMembershipView peers;
  private final Map<ReplicaId, CompletableFuture<Term>> terms = new ConcurrentHashMap<>();
  private int evictionThreshold;

  /**
   * A leadership that has been reconciled. It ends with its epoch, and whenever the replica may
   * have missed or lost an operation.
   */
  private record Term(long epoch, ReplicaHandle replica, int demotions, boolean linearizable) {}

  ShardLeadership(
      ReplicaSetTracker sets,
      LeaderElector elector,
      ReplicaExchange exchange,
      ReplicaDeactivator deactivation,
      ClusterMembershipView peers) {
    this.sets = sets;
    this.elector = elector;
    this.exchange = exchange;
    this.deactivation = deactivation;
    this.peers = peers;
    sets.committed().listen(this::evictTerms);
  }

  /**
   * Forgets the terms of the shards that another peer leads. It scans whenever they have doubled.
   */
  private synchronized void evictTerms() {
    if (terms.size() >= evictionThreshold) {
      terms
          .entrySet()
          .removeIf(term ->
              term.getValue().isDone() && !sets.of(term.getKey()).leader().isOn(sets.self()));
      evictionThreshold = terms.size() < MIN_EVICTION_THRESHOLD ? 0 : 2 * terms.size();
    }
  }

  /**
   * Returns true if the local replica is the only one, and no former leader can have writes that it
   * has not collected.
   */
  boolean isUncontested(ReplicaId id) {
    var leader = sets.of(id).leader();
    var term = terms.get(id);
    return !sets.hasOthers(id)
        && (leader.epoch() == 0 || (leader.isOn(sets.self()) && (term == null || term.isDone())));
  }

  /**
   * Returns the epoch in which the local replica leads, after claiming one if necessary.
   *
   * @param seenEpoch the epoch by which the write was routed here
   * @return fails with a {@link StaleLeaderException} if another replica has claimed a later epoch
   */
  @SuppressWarnings("ReferenceEquality") // only the caller that stored its future claims
  CompletionStage<Long> acquire(ReplicaId id, ReplicaHandle local, long seenEpoch) {
    var fresh = new CompletableFuture<Term>();
    var term =
        terms.compute(
            id,
            (_, known) ->
                known != null && (!known.isDone() || holds(id, local, known)) ? known : fresh);
    if (term == fresh) {
      claim(id, local, seenEpoch, MAX_ROUNDS)
          .whenComplete((claimed, failure) -> Futures.complete(fresh, claimed, failure));
    }
    return term.thenApply(Term::epoch);
  }

  /** Returns true if the local replica still leads in this epoch. */
  boolean holds(ReplicaId id, ReplicaHandle local, long epoch) {
    var term = terms.get(id);
    return !sets.fences()
        || (term != null && holds(id, local, term) && term.resultNow().epoch() == epoch);
  }

  private boolean holds(ReplicaId id, ReplicaHandle local, CompletableFuture<Term> claimed) {
    if (claimed.state() != Future.State.SUCCESS) {
      return false;
    }
    var set = sets.of(id);
    return claimed
        .resultNow()
        .equals(
            new Term(
                set.leader().epoch(), local, local.demotions(), set.settings().isLinearizable()));
  }

  private CompletionStage<Term> claim(
      ReplicaId id, ReplicaHandle local, long seenEpoch, int rounds) {
    var leader = sets.of(id).leader();
    boolean leads = leader.isOn(sets.self());
    if (rounds == 0 || (!leads && leader.epoch() > seenEpoch)) {
      return deposed(id);
    }
    if (!peers.hasQuorum()) {
      return RejectedException.failed(noQuorum(id));
    }
    int demotions = local.demotions();

    long expected = leads ? Math.max(leader.epoch(), seenEpoch) : seenEpoch;
    return deactivation
        .pending(id)
        .thenCompose(_ -> exchange.collectEpoch(id, leader.peer(), expected))
        .thenCompose(_ -> elector.claim(id, sets.self(), expected, CLAIM_TIMEOUT))
        .thenCompose(elected -> {
          if (!elected) {
            return deposed(id);
          }
          // The claim has brought this peer's metadata up to date, and fences the last epoch.
          return exchange
              .collectEpoch(id, leader.peer(), expected)
              .thenCompose(_ -> reconcile(id, local, demotions, rounds));
        });
  }

  private CompletionStage<Term> reconcile(
      ReplicaId id, ReplicaHandle local, int demotions, int rounds) {
    var set = sets.of(id);
    if (!set.leader().isOn(set.self()) || !set.isInSync(set.self())) {
      return deposed(id);
    }
    boolean linearizable = set.settings().isLinearizable();
    var term = new Term(set.leader().epoch(), local, demotions, linearizable);
    var others =
        set.receivers().stream()
            .filter(peer -> !peer.equals(set.self()) && (linearizable || set.isInSync(peer)))
            .filter(peer -> !set.isListening(peer))
            .toList();
    return exchange
        .run(id, local.log(), others)
        .thenCompose(complete -> {
          if (!complete || !sets.of(id).states().equals(set.states())) {
            return claim(id, local, term.epoch(), rounds - 1);
          }
          if (linearizable) {
            // No write waits for the Listeners. One that has a discarded operation becomes Dead.
            var _ =
                exchange.run(
                    id, local.log(), set.receivers().stream().filter(set::isListening).toList());
          }
          LOG.debug("This peer leads {} in epoch {}", sets.describe(id), term.epoch());
          return CompletableFuture.completedFuture(term);
        });
  }

  /** Returns the error of a request that needs a majority of the peers. */
  public static Rejection noQuorum(ReplicaId id) {
    return new Rejection.ShardUnavailable(
        "shard %s needs a majority of the peers for this request, and cannot reach one"
            .formatted(id.shard()));
  }

  private static <T> CompletionStage<T> deposed(ReplicaId id) {
    return CompletableFuture.failedFuture(
        new StaleLeaderException(
            new Rejection.ShardUnavailable("the leader of shard " + id.shard() + " is changing")));
  }
}
