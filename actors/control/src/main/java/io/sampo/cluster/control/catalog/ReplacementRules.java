package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Hands what the catalog has of a lost peer to its *successor*, which has joined at its address.
///
/// | The lost peer's | Outcome |
/// |---|---|
/// | replicas, a listener's too | Dead on the successor, which the usual recovery fills |
/// | place in a {@link ShardKeyPlacement} or a resharding | inherited |
/// | zone and listener flag | inherited, until the successor publishes its own |
/// | drain | inherited |
/// | transfers | aborted, so the target of a move is not inherited |
/// | entries in {@link ShardEpochs} | void: they vouch for files that the successor lacks |
/// | restore steps and archive claims | taken over by their jobs, as after any removal |
///
/// One event of constant size does this, because a log entry could not list all replicas of a large
/// peer. Peers replay that event, so {@link #apply} must never change.
final class ReplacementRules {
  private ReplacementRules() {}

  /** Rejects the command if the lost peer has the last in-sync replica of a shard. */
  static void replace(CatalogDraft draft, CatalogCommand.ReplacePeer replace) {
    var lost = replace.peer();
    for (var entry : hostedBy(draft.state(), lost)) {
      for (var shard : entry.shardIds()) {
        if (entry.holders(shard, ReplicaState::isActive).toList().equals(List.of(lost))) {
          throw badRequest(
              "Cannot replace peer %s, which has the only in-sync replica of shard %s of %s"
                  .formatted(lost, shard, entry.name()));
        }
      }
      TransferRules.abortAll(
          draft, entry, one -> one.from() == lost.value() || one.to() == lost.value());
    }
    draft.add(new CatalogEvent.PeerReplaced(draft.next(), lost.value(), replace.successor()));
  }

  static CatalogState apply(CatalogState state, CatalogEvent.PeerReplaced event) {
    var lost = new PeerId(event.peer());
    var successor = event.successor().peer();
    var next = inheritPlacements(state, lost, successor);
    for (var entry : hostedBy(state, lost)) {
      next = next.with(inheritReplicas(entry, lost, successor));
    }
    for (var prefix : List.of(CatalogState.PEER_ATTRIBUTES_PREFIX, CatalogState.DRAIN_PREFIX)) {
      var json = state.keys().get(prefix + lost);
      if (json != null) {
        next = next.withKey(prefix + lost, null).withKey(prefix + successor, json);
      }
    }
    assert !next.hostingPeers().contains(lost.value()) : "a replaced peer has a replica";
    return next.withIndex(event.index());
  }

  private static List<CollectionEntry> hostedBy(CatalogState state, PeerId peer) {
    return state.collections().values().stream().filter(entry -> entry.isOn(peer.value())).toList();
  }

  /** A successor that rejoins with its own volume keeps the states of its own replicas. */
  private static CollectionEntry inheritReplicas(
      CollectionEntry entry, PeerId lost, PeerId successor) {
    var next = entry.withoutPeer(lost.value());
    for (var shard : entry.shardIds()) {
      if (entry.stateAt(lost, shard).isPresent() && entry.stateAt(successor, shard).isEmpty()) {
        next = next.withReplica(shard.value(), successor.value(), ReplicaState.DEAD);
      }
    }
    var resharding = entry.resharding();
    return resharding != null && resharding.peer() == lost.value()
        ? next.withResharding(resharding.on(successor.value()), entry.ring())
        : next;
  }

  private static CatalogState inheritPlacements(CatalogState state, PeerId lost, PeerId successor) {
    var next = state;
    for (var name : state.keysBelow(ShardKeyPlacement.PREFIX).keySet()) {
      var placement = state.value(name, ShardKeyPlacement.class).orElse(ShardKeyPlacement.ANY);
      var peers = new ArrayList<>(placement.peers());
      if (Collections.replaceAll(peers, lost.value(), successor.value())) {
        next = next.withKey(name, new ShardKeyPlacement(peers, placement.replicas()).toJson());
      }
    }
    return next;
  }
}
