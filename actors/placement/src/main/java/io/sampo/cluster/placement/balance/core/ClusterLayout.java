package io.sampo.cluster.placement.balance.core;

import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Map;

/**
 * The planner's input: all peers and the placement of all shards.
 *
 * @param capacities what the peers' disks can hold; a missing peer has room for everything
 */
public record ClusterLayout(
    List<ReplicaPlacementCandidate> sites,
    List<ShardPlacement> shards,
    Map<PeerId, DiskCapacity> capacities) {
  public ClusterLayout {
    sites = List.copyOf(sites);
    shards = List.copyOf(shards);
    capacities = Map.copyOf(capacities);
  }
}
