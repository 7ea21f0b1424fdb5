package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.CatalogEvent.ReplicaStateSet;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferAborted;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferFinished;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferStarted;
import io.sampo.shard.core.ReplicaTransitions;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * Validates that catalog events change replica states only as {@link ReplicaTransitions} allows.
 */
final class ReplicaStateTransitionValidator {
  private ReplicaStateTransitionValidator() {}

  /** Describes the first illegal transition, or returns empty if all are legal. */
  static Optional<String> illegal(CatalogState state, List<CatalogEvent> events) {
    if (events.stream().allMatch(event -> collection(event).isEmpty())) {
      return Optional.empty();
    }
    var now = state;
    for (var event : events) {
      var next = CatalogStateMachine.evolve(now, event);
      var name = collection(event);
      if (name.isPresent()) {
        var found =
            illegal(
                CatalogStateMachine.entry(now, name.get()),
                CatalogStateMachine.entry(next, name.get()));
        if (found.isPresent()) {
          return found;
        }
      }
      now = next;
    }
    return Optional.empty();
  }

  private static Optional<String> illegal(CollectionEntry before, CollectionEntry after) {
    for (var change : after.shards().changesSince(before.shards())) {
      var shard = new ShardId(change.key());
      for (var replica : after.replicas(shard).entrySet()) {
        var peer = new PeerId(replica.getKey());
        var from = before.stateAt(peer, shard);
        if (from.isPresent() && !ReplicaTransitions.allows(from.get(), replica.getValue())) {
          return Optional.of(
              "The replica of shard %s on peer %s cannot become %s, as it is %s"
                  .formatted(shard, peer, replica.getValue().label(), from.get().label()));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the name of the collection whose replica states the event may affect, if any. */
  static Optional<String> collection(CatalogEvent event) {
    return switch (event) {
      case ReplicaStateSet(_, var name, _, _, _) -> Optional.of(name);
      case TransferStarted(_, var name, _) -> Optional.of(name);
      case TransferFinished(_, var name, _) -> Optional.of(name);
      case TransferAborted(_, var name, _) -> Optional.of(name);
      case CatalogEvent.ReshardingStarted(_, var name, _, _) -> Optional.of(name);
      case CatalogEvent.MultiShardReshardingStarted(_, var name, _, _) -> Optional.of(name);
      case CatalogEvent.ReshardingAdvanced(_, var name, _) -> Optional.of(name);
      case CatalogEvent.ReshardingEnded(_, var name, _) -> Optional.of(name);
      case CatalogEvent.CollectionCreated _,
          CatalogEvent.CollectionReconfigured _,
          CatalogEvent.CollectionDeleted _,
          CatalogEvent.DeletionKept _,
          CatalogEvent.DeletionUndone _,
          CatalogEvent.IndexCreated _,
          CatalogEvent.IndexDropped _,
          CatalogEvent.ShardKeyCreated _,
          CatalogEvent.ShardKeyDropped _,
          CatalogEvent.AliasSet _,
          CatalogEvent.AliasRemoved _,
          CatalogEvent.LeaderElected _,
          CatalogEvent.IncarnationRaised _,
          CatalogEvent.RestoreChanged _,
          CatalogEvent.CollectionForked _,
          CatalogEvent.PeerRemovalStarted _,
          CatalogEvent.PeerRemoved _,
          CatalogEvent.PeerReplaced _,
          CatalogEvent.KeySet _,
          CatalogEvent.KeyRemoved _ ->
          Optional.empty();
    };
  }
}
