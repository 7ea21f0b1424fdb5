package io.sampo.cluster.replication;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Copies the volume of a running peer, and later starts that peer from the copy. This loses data
 * like a lost disk, so it happens only while other peers have all of that data and no fault.
 */
final class VolumeRollback {
  private final SimulatedCluster cluster;
  private final SimulatedPeer peer;
  private final Map<ReplicaId, VersionVector> copied = new HashMap<>();
  private SimulatedPeer.@Nullable Volume copy;

  /** Schedules the copy for a random peer, within {@code nanos}. */
  VolumeRollback(SimulatedCluster cluster, SplittableRandom random, long nanos) {
    this.cluster = cluster;
    this.peer = cluster.peers().get(random.nextInt(cluster.peers().size()));
    cluster
        .time()
        .after(
            random.nextLong(nanos),
            () -> {
              cluster.trace("the volume of peer", peer.id(), "is copied");
              copy = peer.copyVolume();
              var entry = cluster.consensus().collection();
              for (var shard : entry.shardIds()) {
                var id = entry.replica(shard);
                peer.disk().logged(id).ifPresent(state -> copied.put(id, state.versionVector()));
              }
            });
  }

  /** Rolls the peer back, unless it has the only replica of a shard. The cluster must be calm. */
  boolean strike() {
    var only = Set.of(peer.id().value());
    if (copy == null
        || hasDiscardedWrites()
        || cluster.consensus().collection().shards().values().stream()
            .anyMatch(replicas -> replicas.keySet().equals(only))) {
      return false;
    }
    cluster.trace("peer", peer.id(), "starts from the copy of its volume");
    cluster.faultFor(0);
    peer.startFrom(copy);
    return true;
  }

  /**
   * Returns true if the copy has writes that a linearizable shard has discarded since. Replicas do
   * not recognize these, and would bring them back.
   */
  private boolean hasDiscardedWrites() {
    return cluster.consensus().collection().config().settings().isLinearizable()
        && copied.entrySet().stream()
            .anyMatch(old ->
                cluster.peers().stream()
                    .flatMap(other -> other.disk().logged(old.getKey()).stream())
                    .anyMatch(now -> !now.versionVector().covers(old.getValue())));
  }
}
