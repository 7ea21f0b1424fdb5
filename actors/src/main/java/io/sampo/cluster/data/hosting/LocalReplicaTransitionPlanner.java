package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogCommand.SetReplicaStates;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Computes the state transitions that a peer requests for its own replicas.
 *
 * <ul>
 *   <li>Initializing → Active.
 *   <li>Active → Dead if the data is damaged and another replica is Active.
 *   <li>On a listener node, Active → Listener if another replica is Active.
 *   <li>On a normal node, Listener → Dead so that it is recovered, or → Active if no replica is
 *       Active.
 * </ul>
 */
final class LocalReplicaTransitionPlanner {
  private LocalReplicaTransitionPlanner() {}

  /** Returns the next state change that this peer's replicas of a collection need, if any. */
  static Optional<SetReplicaStates> due(
      CollectionEntry entry, PeerId self, boolean listener, Predicate<ShardId> isBroken) {
    return change(entry, self, ReplicaState.INITIALIZING, ReplicaState.ACTIVE, _ -> true)
        .or(
            () ->
                change(
                    entry,
                    self,
                    ReplicaState.ACTIVE,
                    ReplicaState.DEAD,
                    shard -> active(entry, shard) > 1 && isBroken.test(shard)))
        .or(
            () ->
                listener
                    ? change(
                        entry,
                        self,
                        ReplicaState.ACTIVE,
                        ReplicaState.LISTENER,
                        shard -> active(entry, shard) > 1)
                    : change(
                            entry,
                            self,
                            ReplicaState.LISTENER,
                            ReplicaState.DEAD,
                            shard -> active(entry, shard) > 0)
                        .or(
                            () ->
                                change(
                                    entry,
                                    self,
                                    ReplicaState.LISTENER,
                                    ReplicaState.ACTIVE,
                                    _ -> true)));
  }

  private static Optional<SetReplicaStates> change(
      CollectionEntry entry,
      PeerId self,
      ReplicaState from,
      ReplicaState to,
      Predicate<ShardId> where) {
    List<ShardId> shards =
        entry.shardIds().stream()
            .filter(shard -> entry.stateAt(self, shard).filter(from::isEquivalentTo).isPresent())
            .filter(where)
            .toList();
    return shards.isEmpty()
        ? Optional.empty()
        : Optional.of(new SetReplicaStates(entry.uuid(), shards, self, from, to));
  }

  private static long active(CollectionEntry entry, ShardId shard) {
    return entry.shards().getOrDefault(shard.value(), Map.of()).values().stream()
        .filter(ReplicaState::isActive)
        .count();
  }
}
