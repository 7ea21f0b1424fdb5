package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What would otherwise take a scan of a collection's shards. It is derived from them, and is
 * neither stored nor sent.
 *
 * @param unsettled the shards with a replica that is neither Active nor a Listener
 * @param replicas the number of replicas by peer, without peers that have none
 * @param dead the same for Dead replicas
 */
record ReplicaIndex(
    PersistentMap<Integer, ShardId> unsettled,
    PersistentMap<Long, Integer> replicas,
    PersistentMap<Long, Integer> dead) {
  private static final ReplicaIndex EMPTY =
      new ReplicaIndex(PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty());

  static ReplicaIndex of(PersistentMap<Integer, Map<Long, ReplicaState>> shards) {
    return EMPTY.after(shards.changesSince(PersistentMap.empty()));
  }

  ReplicaIndex after(List<PersistentMap.Change<Integer, Map<Long, ReplicaState>>> changes) {
    var index = this;
    for (var change : changes) {
      index = index.count(change.key(), change.before(), -1).count(change.key(), change.after(), 1);
    }
    return index;
  }

  /** Adds a shard's replicas if {@code sign} is 1, and removes them if it is -1. */
  private ReplicaIndex count(int shard, @Nullable Map<Long, ReplicaState> states, int sign) {
    if (states == null) {
      return this;
    }
    var newUnsettled = unsettled;
    var newReplicas = replicas;
    var newDead = dead;
    for (var replica : states.entrySet()) {
      var state = replica.getValue();
      newReplicas = add(newReplicas, replica.getKey(), sign);
      if (state == ReplicaState.DEAD) {
        newDead = add(newDead, replica.getKey(), sign);
      }
      if (state != ReplicaState.ACTIVE && state != ReplicaState.LISTENER) {
        newUnsettled = newUnsettled.with(shard, sign > 0 ? new ShardId(shard) : null);
      }
    }
    return new ReplicaIndex(newUnsettled, newReplicas, newDead);
  }

  /** Adds to a peer's count, and removes a count that becomes zero. */
  static PersistentMap<Long, Integer> add(PersistentMap<Long, Integer> counts, long peer, int n) {
    int sum = counts.getOrDefault(peer, 0) + n;
    return counts.with(peer, sum == 0 ? null : sum);
  }
}
