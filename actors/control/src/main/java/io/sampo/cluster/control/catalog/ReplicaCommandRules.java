package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.CatalogCommand.DeclareDead;
import io.sampo.cluster.control.catalog.CatalogCommand.DropReplica;
import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard.Renewal;
import io.sampo.cluster.control.catalog.CatalogCommand.SetReplicaStates;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.cluster.control.catalog.CatalogEvent.ReplicaStateSet;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferAborted;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Validates replica commands and turns them into catalog events. These commands change replica
 * states, drop replicas, or recreate shards that have no in-sync replica left.
 */
final class ReplicaCommandRules {
  private ReplicaCommandRules() {}

  /**
   * Returns the events for a compare-and-set of replica states. Replicas that are not in the
   * expected state are skipped. The command is rejected if it would deactivate the only remaining
   * replica from which a shard can be recovered.
   */
  static CatalogCommandDecision setStates(CatalogState state, SetReplicaStates set) {
    var found = state.collection(set.collection());
    if (found.isEmpty()) {
      return CatalogCommandDecision.accept(false);
    }
    var entry = found.get();
    var events = new ArrayList<CatalogEvent>();
    for (var shard : set.shards()) {
      if (set.from() == set.to()
          || entry.stateAt(set.peer(), shard).filter(set.from()::isEquivalentTo).isEmpty()) {
        continue;
      }
      if (set.to() == ReplicaState.ACTIVE && entry.isFilled(shard, set.peer())) {
        // A transfer's target becomes Active only when that transfer finishes.
        continue;
      }
      if (!set.to().isActive()
          && ReplicaRoutingAndConsistencyRules.isLastSource(
              TransferRules.set(entry, shard), set.peer())) {
        return CatalogCommandDecision.reject(
            new Rejection.BadRequest(
                "Cannot deactivate the last active replica %s of shard %s"
                    .formatted(set.peer(), shard)));
      }
      if (set.to() == ReplicaState.DEAD) {
        TransferRules.abortAll(state, entry, shard, set.peer(), events);
        if (isReplacement(entry, shard, set.peer())) {
          // Aborting the shard move has already removed this replica, or marked it Dead.
          continue;
        }
      }
      events.add(
          new ReplicaStateSet(
              TransferRules.next(state, events),
              entry.name(),
              shard.value(),
              set.peer().value(),
              set.to()));
    }
    return new CatalogCommandDecision(events, !events.isEmpty(), Optional.empty());
  }

  private static boolean isReplacement(CollectionEntry entry, ShardId shard, PeerId peer) {
    return entry.transfers().stream()
        .anyMatch(transfer ->
            transfer.shard() == shard.value() && transfer.to() == peer.value() && !transfer.sync());
  }

  /**
   * Marks a replica Dead at another peer's request. The request is rejected if the requesting
   * peer's own replica is out of sync.
   */
  static CatalogCommandDecision declareDead(CatalogState state, DeclareDead dead) {
    var by =
        state
            .collection(dead.collection())
            .flatMap(entry -> entry.stateAt(dead.by(), dead.shard()));
    if (!dead.by().equals(dead.peer()) && by.isPresent() && !by.get().mayLeadWrites()) {
      return CatalogCommandDecision.reject(
          new Rejection.Precondition(
              "the replica of shard %s on peer %s is %s itself"
                  .formatted(dead.shard(), dead.by(), by.get().label())));
    }
    return setStates(
        state,
        new SetReplicaStates(
            dead.collection(), List.of(dead.shard()), dead.peer(), dead.from(), ReplicaState.DEAD));
  }

  /** Elects the claimant if its replica is in sync and no other claim has come first. */
  static CatalogCommandDecision elect(CatalogState state, CatalogCommand.ClaimLeadership claim) {
    return state
        .collection(claim.collection())
        .filter(entry -> entry.epochsOf(claim.shard()).epoch() == claim.epoch())
        .filter(entry ->
            entry
                .stateAt(claim.peer(), claim.shard())
                .filter(ReplicaState::mayLeadWrites)
                .isPresent())
        .map(entry ->
            CatalogCommandDecision.accept(
                true,
                new CatalogEvent.LeaderElected(
                    state.index() + 1, entry.name(), claim.shard().value(), claim.peer().value())))
        .orElseGet(() -> CatalogCommandDecision.accept(false));
  }

  /**
   * Drops a replica and aborts its transfers. The drop is logged as two events: a shard move to
   * this replica starts, and that move is aborted, which removes its target.
   */
  static CatalogCommandDecision drop(CatalogState state, DropReplica drop) {
    var entry = state.collection(drop.collection()).orElse(null);
    if (entry == null) {
      return TransferRules.gone();
    }
    var shard = drop.shard();
    if (entry.stateAt(drop.peer(), shard).isEmpty()) {
      return TransferRules.reject(
          "Peer %s has no replica of shard %s".formatted(drop.peer(), shard));
    }
    if (!entry.withoutReplica(shard.value(), drop.peer().value()).hasActive(shard)) {
      return TransferRules.reject(
          "Shard %s must have at least one active replica after removing %s"
              .formatted(shard, drop.peer()));
    }
    var events = new ArrayList<CatalogEvent>();
    TransferRules.abortAll(state, entry, shard, drop.peer(), events);
    long number = TransferRules.next(state, events);
    var move =
        new StartTransfer(
            entry.uuid(), shard, drop.peer(), drop.peer(), false, TransferMethod.STREAM_RECORDS);
    events.add(TransferRules.started(number, entry, move, false));
    events.add(new TransferAborted(number + 1, entry.name(), number));
    // Only an operator leaves a shard short of replicas by a drop, unless the peer is draining.
    long left =
        entry
            .holders(shard, _ -> true)
            .filter(peer -> !peer.equals(drop.peer()) && !state.listeners().contains(peer))
            .count();
    if (left < ShardKeyPlacement.minReplicas(state, entry, shard)
        && !state.listeners().contains(drop.peer())
        && !state.keys().containsKey(CatalogState.DRAIN_PREFIX + drop.peer())) {
      var key = CatalogState.DROPPED_PREFIX + entry.uuid() + "/" + shard;
      events.add(new CatalogEvent.KeySet(number + 2, key, "true"));
    }
    return new CatalogCommandDecision(events, true, Optional.empty());
  }

  /**
   * Recreates a shard that has no in-sync replica left, or changes its incarnation. If two peers
   * recreate it concurrently, the later one wins and the other's replica becomes Dead.
   */
  static CatalogCommandDecision revive(CatalogState state, CatalogCommand.ReviveShard revive) {
    var shard = revive.shard();
    var entry = state.collection(revive.collection()).orElse(null);
    if (entry == null || !entry.hasShard(shard)) {
      return TransferRules.gone();
    }
    return switch (revive.renewal()) {
      case Renewal.Recreate(var lost) -> recreate(state, entry, revive, lost);
      case Renewal.Restore(var replacedIn) ->
          IncarnationRules.restore(state, entry, shard, revive.peer(), replacedIn);
      case Renewal.Promote promote ->
          IncarnationRules.promote(state, entry, shard, revive.peer(), promote);
    };
  }

  private static CatalogCommandDecision recreate(
      CatalogState state,
      CollectionEntry entry,
      CatalogCommand.ReviveShard revive,
      List<PeerId> lost) {
    var shard = revive.shard();
    if (entry.hasInSyncReplicaElsewhere(revive.peer(), shard, lost)) {
      return TransferRules.reject("Shard %s is not lost: another peer has it".formatted(shard));
    }
    var events = leaveOnly(state, entry, shard, revive.peer());
    events.add(IncarnationRules.raise(TransferRules.next(state, events), entry, shard, Map.of()));
    return new CatalogCommandDecision(events, true, Optional.empty());
  }

  /** Returns the events that make the replica on {@code only} Partial and all others Dead. */
  static List<CatalogEvent> leaveOnly(
      CatalogState state, CollectionEntry entry, ShardId shard, PeerId only) {
    var events = new ArrayList<CatalogEvent>();
    var now = entry;
    for (var transfer : entry.transfers()) {
      if (transfer.target() == shard.value() || transfer.shard() == shard.value()) {
        TransferRules.addAbort(state, entry, transfer, events);
        now = TransferRules.aborted(now, transfer.number());
      }
    }
    var next = new TreeMap<>(now.replicas(shard));
    next.replaceAll((_, _) -> ReplicaState.DEAD);
    next.put(only.value(), ReplicaState.PARTIAL);
    next.forEach((peer, to) ->
        events.add(
            new ReplicaStateSet(
                TransferRules.next(state, events), entry.name(), shard.value(), peer, to)));
    return events;
  }
}
