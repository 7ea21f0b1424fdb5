package io.sampo.cluster.placement.balance.core;

import java.util.List;

/** The planner's input: all peers and the placement of all shards. */
public record ClusterLayout(List<ReplicaPlacementCandidate> sites, List<ShardPlacement> shards) {
  public ClusterLayout {
    sites = List.copyOf(sites);
    shards = List.copyOf(shards);
  }
}
