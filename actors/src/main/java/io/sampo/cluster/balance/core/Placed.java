package io.sampo.cluster.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A shard and where its replicas are.
 *
 * @param wanted how many replicas it is to have
 * @param exact whether more are too many
 * @param replicas as they will be when the transfers that go on are over
 * @param bytes of one replica, as far as is known
 * @param traffic bytes that searches compare in one replica each second
 * @param busy whether a transfer goes on, so that it is left alone
 */
public record Placed(
    ReplicaId shard,
    int wanted,
    boolean exact,
    SortedMap<PeerId, Held> replicas,
    long bytes,
    double traffic,
    boolean busy) {
  public Placed {
    replicas = Collections.unmodifiableSortedMap(byPeer(replicas));
  }

  static TreeMap<PeerId, Held> byPeer(Map<PeerId, Held> replicas) {
    var sorted = new TreeMap<PeerId, Held>(ReplicaSet.BY_ID);
    sorted.putAll(replicas);
    return sorted;
  }
}
