package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.control.catalog.CatalogCommand.DeclareDead;
import io.sampo.cluster.control.catalog.CatalogCommand.DropReplica;
import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard.Renewal;
import io.sampo.cluster.control.catalog.CatalogCommand.SetReplicaStates;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferAborted;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Validates replica commands and turns them into catalog events. These commands change replica
 * states, drop replicas, or recreate shards that have no in-sync replica left.
 */
final class ReplicaCommandRules {
  private ReplicaCommandRules() {}

  /**
   * Compares and sets replica states. Replicas that are not in the expected state are skipped. The
   * command is rejected if it would deactivate the only remaining replica from which a shard can be
   * recovered.
   */
  static void setStates(CatalogDraft draft, SetReplicaStates set) {
    var entry = draft.state().collection(set.collection()).orElse(null);
    if (entry == null || set.from() == set.to()) {
      return;
    }
    var peer = set.peer();
    for (var shard : set.shards()) {
      if (entry.stateAt(peer, shard).filter(set.from()::isEquivalentTo).isEmpty()) {
        continue;
      }
      if (set.to() == ReplicaState.ACTIVE && entry.isFilled(shard, peer)) {
        // A transfer's target becomes Active only when that transfer finishes.
        continue;
      }
      if (!set.to().isActive() && TransferRules.isLastSource(entry, shard, peer)) {
        throw badRequest(
            "Cannot deactivate the last active replica %s of shard %s".formatted(peer, shard));
      }
      if (set.to() == ReplicaState.DEAD) {
        TransferRules.abortAll(draft, entry, transfer -> transfer.touches(shard, peer));
        if (entry.isMovedTo(shard, peer)) {
          // Aborting the shard move has already removed this replica, or marked it Dead.
          continue;
        }
      }
      draft.setReplica(entry, shard, peer, set.to());
    }
  }

  /**
   * Marks a replica Dead at another peer's request. The request is rejected if the requesting
   * peer's own replica is out of sync.
   */
  static void declareDead(CatalogDraft draft, DeclareDead dead) {
    var by = draft.state().stateAt(dead.by(), new ReplicaId(dead.collection(), dead.shard()));
    if (!dead.by().equals(dead.peer()) && by.isPresent() && !by.get().mayLeadWrites()) {
      throw RejectedException.precondition(
          "the replica of shard %s on peer %s is %s itself"
              .formatted(dead.shard(), dead.by(), by.get().label()));
    }
    setStates(
        draft,
        new SetReplicaStates(
            dead.collection(), List.of(dead.shard()), dead.peer(), dead.from(), ReplicaState.DEAD));
  }

  /** Elects the claimant if its replica is in sync and no other claim has come first. */
  static void elect(CatalogDraft draft, CatalogCommand.ClaimLeadership claim) {
    var entry = draft.state().collection(claim.collection()).orElse(null);
    if (entry != null
        && entry.epochsOf(claim.shard()).epoch() == claim.epoch()
        && entry
            .stateAt(claim.peer(), claim.shard())
            .filter(ReplicaState::mayLeadWrites)
            .isPresent()) {
      draft.add(
          new CatalogEvent.LeaderElected(
              draft.next(), entry.name(), claim.shard().value(), claim.peer().value()));
    }
  }

  /**
   * Drops a replica and aborts its transfers. The drop is logged as two events: a shard move to
   * this replica starts, and that move is aborted, which removes its target.
   */
  static void drop(CatalogDraft draft, DropReplica drop) {
    var state = draft.state();
    var entry = draft.collection(drop.collection());
    var shard = drop.shard();
    var peer = drop.peer();
    if (entry.stateAt(peer, shard).isEmpty()) {
      throw badRequest("Peer %s has no replica of shard %s".formatted(peer, shard));
    }
    if (!entry.withoutReplica(shard.value(), peer.value()).hasActive(shard)) {
      throw badRequest(
          "Shard %s must have at least one active replica after removing %s"
              .formatted(shard, peer));
    }
    TransferRules.abortAll(draft, entry, transfer -> transfer.touches(shard, peer));
    var move =
        new TransferEntry(
            draft.next(),
            shard.value(),
            peer.value(),
            peer.value(),
            false,
            TransferMethod.STREAM_RECORDS);
    TransferRules.addStart(draft, entry, move);
    draft.add(new TransferAborted(draft.next(), entry.name(), move.number()));
    // Only an operator leaves a shard short of replicas by a drop, unless the peer is draining.
    long left =
        entry
            .holders(shard, _ -> true)
            .filter(other -> !other.equals(peer) && !state.listeners().contains(other))
            .count();
    if (left < ShardKeyPlacement.minReplicas(state, entry, shard)
        && !state.listeners().contains(peer)
        && !state.keys().containsKey(CatalogState.DRAIN_PREFIX + peer)) {
      draft.setKey(CatalogState.DROPPED_PREFIX + entry.uuid() + "/" + shard, "true");
    }
  }

  /**
   * Recreates a shard that has no in-sync replica left, or changes its incarnation. If two peers
   * recreate it concurrently, the later one wins and the other's replica becomes Dead.
   */
  static void revive(CatalogDraft draft, CatalogCommand.ReviveShard revive) {
    var entry = draft.collection(revive.collection());
    var shard = revive.shard();
    var peer = revive.peer();
    if (!entry.hasShard(shard)) {
      throw CatalogDraft.gone();
    }
    switch (revive.renewal()) {
      case Renewal.Recreate(var lost) -> {
        if (entry.hasInSyncReplicaElsewhere(peer, shard, lost)) {
          throw badRequest("Shard %s is not lost: another peer has it".formatted(shard));
        }
        leaveOnly(draft, entry, shard, peer);
        IncarnationRules.raise(draft, entry, shard, Map.of());
      }
      case Renewal.Restore(var replacedIn) ->
          IncarnationRules.restore(draft, entry, shard, peer, replacedIn);
      case Renewal.Promote promote -> IncarnationRules.promote(draft, entry, shard, peer, promote);
    }
  }

  /** Makes the replica on {@code only} Partial and all others Dead. */
  static void leaveOnly(CatalogDraft draft, CollectionEntry entry, ShardId shard, PeerId only) {
    Predicate<TransferEntry> isOfShard =
        transfer -> transfer.target() == shard.value() || transfer.shard() == shard.value();
    TransferRules.abortAll(draft, entry, isOfShard);
    var now = entry;
    for (var transfer : entry.transfers()) {
      now = isOfShard.test(transfer) ? TransferRules.aborted(now, transfer.number()) : now;
    }
    var next = new TreeMap<>(now.replicas(shard));
    next.replaceAll((_, _) -> ReplicaState.DEAD);
    next.put(only.value(), ReplicaState.PARTIAL);
    next.forEach((peer, to) -> draft.setReplica(entry, shard, new PeerId(peer), to));
  }
}
