package io.sampo.cluster.replication;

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
            });
  }

  /** Rolls the peer back, unless it has the only replica of a shard. The cluster must be calm. */
  boolean strike() {
    var only = Set.of(peer.id().value());
    if (copy == null
        || cluster.consensus().collection().shards().values().stream()
            .anyMatch(replicas -> replicas.keySet().equals(only))) {
      return false;
    }
    cluster.trace("peer", peer.id(), "starts from the copy of its volume");
    cluster.faultFor(0);
    peer.startFrom(copy);
    return true;
  }
}
