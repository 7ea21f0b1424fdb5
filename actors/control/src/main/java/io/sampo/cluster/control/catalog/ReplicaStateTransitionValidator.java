package io.sampo.cluster.control.catalog;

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
    if (events.stream().noneMatch(CatalogEvent.OfReplicas.class::isInstance)) {
      return Optional.empty();
    }
    var now = state;
    for (var event : events) {
      var next = CatalogStateMachine.evolve(now, event);
      if (event instanceof CatalogEvent.OfReplicas change) {
        var found =
            illegal(
                CatalogStateMachine.entry(now, change.collection()),
                CatalogStateMachine.entry(next, change.collection()));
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
}
