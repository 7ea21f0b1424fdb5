package io.sampo.cluster.placement.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A shard with its replica placement and load.
 *
 * @param wanted the target number of replicas
 * @param exact true if surplus replicas are to be dropped
 * @param replicas the replicas as they will be once running transfers finish
 * @param bytes the size of one replica, if known
 * @param traffic searched bytes per second on one replica
 * @param busy true if a transfer is running, so the planner skips the shard
 * @param listed the peers that its shard key was placed on; empty for any
 */
public record ShardPlacement(
    ReplicaId shard,
    int wanted,
    boolean exact,
    SortedMap<PeerId, ReplicaHealth> replicas,
    long bytes,
    double traffic,
    boolean busy,
    Set<PeerId> listed) {
  public ShardPlacement {
    replicas = Collections.unmodifiableSortedMap(byPeer(replicas));
  }

  /** Returns true if a replica on this peer is where the shard belongs. */
  boolean allows(PeerId peer) {
    return listed.isEmpty() || listed.contains(peer);
  }

  static TreeMap<PeerId, ReplicaHealth> byPeer(Map<PeerId, ReplicaHealth> replicas) {
    var sorted = new TreeMap<PeerId, ReplicaHealth>(ReplicaSet.BY_ID);
    sorted.putAll(replicas);
    return sorted;
  }
}
