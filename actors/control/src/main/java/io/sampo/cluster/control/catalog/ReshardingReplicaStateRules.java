package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Keeps replica states consistent with resharding. While points migrate to a shard, its in-sync
 * replicas are Resharding or ReshardingScaleDown. At all other times they are Active.
 *
 * <p>The transitions are explicit events in the change that causes them, so peers of every version
 * derive the same metadata from the Raft log.
 */
public final class ReshardingReplicaStateRules {
  private ReshardingReplicaStateRules() {}

  /** Returns the decision plus events that move replicas into or out of the resharding states. */
  public static CatalogCommandDecision align(CatalogState state, CatalogCommandDecision decision) {
    var collection =
        decision.events().stream()
            .filter(CatalogEvent.OfReplicas.class::isInstance)
            .map(event -> ((CatalogEvent.OfReplicas) event).collection())
            .findAny();
    if (collection.isEmpty()) {
      return decision;
    }
    var entry = CatalogStateMachine.entry(state.after(decision.events()), collection.get());
    var draft = new CatalogDraft(state, decision.events());
    for (int number : candidates(entry)) {
      var shard = new ShardId(number);
      var wanted = completeState(entry, number);
      entry
          .holders(shard, now -> now.isActive() && now != wanted)
          .forEach(peer -> draft.setReplica(entry, shard, peer, wanted));
    }
    return decision.with(draft.events());
  }

  /** Returns the shards that are in a resharding state, or may have to enter one. */
  private static SortedSet<Integer> candidates(CollectionEntry entry) {
    var shards = new TreeSet<Integer>();
    entry.unsettledShards().forEach(shard -> shards.add(shard.value()));
    var resharding = entry.resharding();
    if (resharding != null) {
      ReshardingRules.shards(entry, resharding.key()).forEach(shard -> shards.add(shard.value()));
    }
    return shards;
  }

  private static ReplicaState completeState(CollectionEntry entry, int shard) {
    var resharding = entry.resharding();
    if (resharding == null || resharding.stage() != ReshardingStage.MIGRATING_POINTS) {
      return ReplicaState.ACTIVE;
    }
    if (resharding.changes(shard)) {
      return resharding.up() ? ReplicaState.RESHARDING : ReplicaState.ACTIVE;
    }
    return !resharding.up()
            && Objects.equals(entry.keyOf(new ShardId(shard)).orElse(null), resharding.key())
        ? ReplicaState.RESHARDING_SCALE_DOWN
        : ReplicaState.ACTIVE;
  }
}
