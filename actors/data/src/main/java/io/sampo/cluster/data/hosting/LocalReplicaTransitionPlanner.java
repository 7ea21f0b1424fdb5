package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogCommand.SetReplicaStates;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes the state transitions that a peer requests for its own replicas.
 *
 * <ul>
 *   <li>Initializing → Active.
 *   <li>Active → Dead if the data is damaged and another replica is Active.
 *   <li>Listener → Dead if the data is damaged and a replica is Active.
 *   <li>On a listener node, Active → Listener if another replica is Active.
 *   <li>On a normal node, Listener → Dead so that it is recovered, or → Active if no replica is
 *       Active.
 * </ul>
 */
final class LocalReplicaTransitionPlanner {
  private LocalReplicaTransitionPlanner() {}

  /** A change of state, in the order in which a peer requests them. */
  private enum Transition {
    INITIALIZED(ReplicaState.INITIALIZING, ReplicaState.ACTIVE),
    DAMAGED(ReplicaState.ACTIVE, ReplicaState.DEAD),
    STARTS_LISTENING(ReplicaState.ACTIVE, ReplicaState.LISTENER),
    NEEDS_RECOVERY(ReplicaState.LISTENER, ReplicaState.DEAD),
    ONLY_SOURCE(ReplicaState.LISTENER, ReplicaState.ACTIVE);

    private final ReplicaState from;
    private final ReplicaState to;

    Transition(ReplicaState from, ReplicaState to) {
      this.from = from;
      this.to = to;
    }
  }

  /**
   * Returns the state changes that this peer's replicas of these shards need, most urgent first.
   */
  static List<SetReplicaStates> due(
      CollectionEntry entry,
      List<ShardId> shards,
      PeerId self,
      boolean listener,
      Predicate<ShardId> isBroken) {
    var due = new EnumMap<Transition, List<ShardId>>(Transition.class);
    for (var shard : shards) {
      entry
          .stateAt(self, shard)
          .flatMap(state ->
              Stream.of(Transition.values())
                  .filter(transition -> transition.from.isEquivalentTo(state))
                  .filter(transition -> applies(transition, entry, shard, listener, isBroken))
                  .findFirst())
          .ifPresent(
              transition -> due.computeIfAbsent(transition, _ -> new ArrayList<>()).add(shard));
    }
    return due.entrySet().stream()
        .map(group ->
            new SetReplicaStates(
                entry.uuid(),
                List.copyOf(group.getValue()),
                self,
                group.getKey().from,
                group.getKey().to))
        .toList();
  }

  private static boolean applies(
      Transition transition,
      CollectionEntry entry,
      ShardId shard,
      boolean listener,
      Predicate<ShardId> isBroken) {
    return switch (transition) {
      case INITIALIZED -> true;
      case DAMAGED -> active(entry, shard) > 1 && isBroken.test(shard);
      case STARTS_LISTENING -> listener && active(entry, shard) > 1;
      case NEEDS_RECOVERY -> active(entry, shard) > 0 && (!listener || isBroken.test(shard));
      case ONLY_SOURCE -> !listener;
    };
  }

  private static long active(CollectionEntry entry, ShardId shard) {
    return entry.replicas(shard).values().stream().filter(ReplicaState::isActive).count();
  }
}
