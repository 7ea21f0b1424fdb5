package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaWrites;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.Reach;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.StaleLeaderException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;

/**
 * Prepares the local replica to lead a write, and hands the write to the {@link WriteCoordinator}.
 * An ordered write needs an epoch. A retry must find its earlier attempt on any replica that has
 * it, and override that attempt if it stays out of reach. Thread-safe.
 */
public final class WriteLeader {

  /** Covers the error of the estimates of other peers' clocks. */
  private static final Duration CLOCK_MARGIN = Duration.ofMillis(50);

  /** Each peer keeps its timestamps within ten seconds of the median clock. */
  private static final Duration MAX_CLOCK_LEAD = Duration.ofSeconds(20);

  private static final Rejection IN_MINORITY =
      new Rejection.ShardUnavailable(
          "this peer reaches fewer than half of the cluster's voters, and takes no writes");

  private final ReplicaSetTracker sets;
  private final ShardLeadership leadership;
  private final ReplicaExchange exchange;
  private final WriteCoordinator coordinator;
  private final ClusterMembershipView peers;
  private final PerKeyTaskQueue<Repetition> repetitions = new PerKeyTaskQueue<>();

  private record Repetition(ReplicaId replica, RequestId request) {}

  WriteLeader(
      ReplicaSetTracker sets,
      ShardLeadership leadership,
      ReplicaExchange exchange,
      WriteCoordinator coordinator,
      ClusterMembershipView peers) {
    this.sets = sets;
    this.leadership = leadership;
    this.exchange = exchange;
    this.coordinator = coordinator;
    this.peers = peers;
  }

  /** Returns the error of a write that this peer must neither lead nor forward now. */
  public Optional<Rejection> refusal(ReplicaId id, LeaderWrite.Order order) {
    var reach = peers.reach();
    if (reach == Reach.MAJORITY || order.goesOnAlone(reach) || !sets.fences()) {
      return Optional.empty();
    }
    if (reach == Reach.MINORITY) {
      return Optional.of(IN_MINORITY);
    }
    // A condition on a shard's only replica has no rival.
    return sets.of(id).states().size() > 1
        ? Optional.of(ShardLeadership.noQuorum(id))
        : Optional.empty();
  }

  /** Writes the update to all replicas. The local replica must be in sync. */
  public CompletionStage<UpdateResult> write(
      ReplicaId id, ReplicaHandle local, LeaderWrite write, WriteOptions options) {
    var set = sets.of(id);
    if (!LeaderWrite.isBarrier(write.draft(), write.terms())
        && !ReplicaRoutingAndConsistencyRules.hasMinInSync(
            set, peer -> peers.allows(PeerUse.REPLICATE, peer))) {
      return RejectedException.failed(ReplicaRoutingAndConsistencyRules.tooFewInSync(id, set));
    }
    if (set.settings().isLinearizable() && sets.fences() && !peers.hasQuorum()) {
      return RejectedException.failed(ShardLeadership.noQuorum(id));
    }
    var refusal = refusal(id, write.order());
    if (refusal.isPresent()) {
      return RejectedException.failed(refusal.get());
    }
    if (sets.fences() && peers.mayHaveMissedMetadata()) {
      return RejectedException.failed(ShardLeadership.OUTDATED_METADATA);
    }
    var writeId = write.terms().id();
    if (writeId == null || !writeId.request().hasKey()) {
      return local.files().whileOpen(() -> lead(id, local, write, options));
    }
    // A client may repeat its key while the first attempt is still on its way to other replicas.
    return repetitions.take(
        new Repetition(id, writeId.request()),
        () -> local.files().whileOpen(() -> lead(id, local, write, options)));
  }

  private CompletionStage<UpdateResult> lead(
      ReplicaId id, ReplicaHandle local, LeaderWrite write, WriteOptions options) {
    return findEarlierAttempt(id, local, write)
        .thenCompose(_ -> epoch(id, local, write))
        .thenCompose(epoch ->
            coordinator.write(
                id, local, write.draft(), options, terms(id, local, write, epoch), write.order()));
  }

  private static boolean isRepeatedKey(ReplicaWrites local, WriteId id) {
    return id.request().hasKey() && !local.receipts(id.request()).isEmpty();
  }

  /** Brings an earlier attempt to all in-sync replicas, because the response will stand for it. */
  private CompletionStage<?> findEarlierAttempt(
      ReplicaId id, ReplicaHandle local, LeaderWrite write) {
    var writeId = write.terms().id();
    var previous = write.previous();
    if (writeId == null || (previous == null && !isRepeatedKey(local.writes(), writeId))) {
      return CompletableFuture.completedFuture(null);
    }
    var set = sets.of(id);
    var others =
        ReplicaRoutingAndConsistencyRules.targets(set).stream().filter(set::isInSync).toList();
    return exchange
        .collectRemoved(id, previous == null ? set.leader().peer() : previous)
        .thenCompose(_ -> exchange.run(id, local.log(), others))
        // A leader that has just been marked Dead may have reached the others meanwhile.
        .thenCompose(complete ->
            complete
                ? CompletableFuture.completedFuture(true)
                : exchange.run(
                    id, local.log(), others.stream().filter(sets.of(id)::isInSync).toList()))
        // Without a majority, a replica that fails stays disabled, and the write's rules decide.
        .exceptionally(_ -> false)
        .thenCompose(_ ->
            local.writes().receipts(writeId.request()).isEmpty()
                ? CompletableFuture.completedFuture(null)
                : exchange.offer(
                    id,
                    ReplicaRoutingAndConsistencyRules.targets(sets.of(id)).stream()
                        .filter(peer -> !others.contains(peer) && !sets.of(id).isListening(peer))
                        .toList()));
  }

  /** Returns the epoch in which to lead the write, or 0 if it needs none. */
  private CompletionStage<Long> epoch(ReplicaId id, ReplicaHandle local, LeaderWrite write) {
    if (write.order() == LeaderWrite.Order.NONE || leadership.isUncontested(id)) {
      return CompletableFuture.completedFuture(0L);
    }
    if (write.order().goesOnAlone(peers.reach())) {
      return mayBeReverted(local, write)
          ? RejectedException.failed(WriteEffect.UNCERTAIN_ERROR)
          : CompletableFuture.completedFuture(0L);
    }
    return leadership
        .acquire(id, local, write.seenEpoch())
        .exceptionallyCompose(failure -> {
          var cause = Futures.cause(failure);
          if (cause instanceof StaleLeaderException) {
            return CompletableFuture.failedFuture(cause);
          }
          return RejectedException.failed(
              new Rejection.ShardUnavailable(
                  "shard %s cannot elect a leader: %s".formatted(id.shard(), cause.getMessage())));
        });
  }

  /**
   * Returns true for the repetition of a condition that a later majority may {@linkplain
   * ConditionReverter revert}. Two voters have no majority without this peer.
   */
  private boolean mayBeReverted(ReplicaHandle local, LeaderWrite write) {
    var id = write.terms().id();
    return id != null
        && peers.voters().size() > 2
        && local.writes().receipts(id.request()).stream()
            .anyMatch(first -> first.effect().changed() != null);
  }

  private WriteTerms terms(ReplicaId id, ReplicaHandle local, LeaderWrite write, long epoch) {
    var given = write.terms();
    var set = sets.of(id);
    var terms =
        new WriteTerms(
            given.mayBegin(),
            given.tag().withEpoch(epoch),
            given.id(),
            notBeforeMillis(id, write),
            set.settings().isArchived());
    if (epoch > 0) {
      return terms.and(() -> leadership.holds(id, local, epoch));
    }
    // While the write is queued, the shard may get a second replica or become linearizable, and a
    // majority may return and elect a leader.
    boolean isOrdered = write.order() != LeaderWrite.Order.NONE;
    return terms.and(() -> {
      var now = sets.of(id);
      return (!now.settings().isLinearizable() || !sets.hasOthers(id))
          && (!isOrdered || now.leader().equals(set.leader()));
    });
  }

  /** Returns a time that is later than the timestamp of any earlier attempt, or 0 for the first. */
  private long notBeforeMillis(ReplicaId id, LeaderWrite write) {
    if (write.previous() != null) {
      return latestClockMillis(peers.known());
    }
    // Only the client knows whether it has sent this key before.
    var writeId = write.terms().id();
    return writeId != null && writeId.request().hasKey() && sets.hasOthers(id)
        ? latestClockMillis(sets.of(id).states().keySet())
        : 0;
  }

  private long latestClockMillis(Collection<PeerId> of) {
    var now = peers.bounded(peers.now());
    var latest =
        of.stream()
            .map(peers::clockOf)
            .reduce(now, BinaryOperator.maxBy(Comparator.naturalOrder()));
    return Math.min(
        latest.plus(CLOCK_MARGIN).toEpochMilli(), now.plus(MAX_CLOCK_LEAD).toEpochMilli());
  }
}
