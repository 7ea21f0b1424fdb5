package io.sampo.node.cli.admin;

import io.sampo.cluster.api.monitoring.CollectionOverview;
import java.util.HashSet;
import java.util.Set;

/** The replicas that have closed their files because they are idle. */
public final class ClosedReplicas {
  private record Key(String collection, int shard, long peer) {}

  private final Set<Key> keys = new HashSet<>();

  private ClosedReplicas() {}

  /** Reads them from the cluster overview. */
  public static ClosedReplicas read(RestClient client) {
    var closed = new ClosedReplicas();
    ClusterInspector.overview(client).collections().forEach(closed::add);
    return closed;
  }

  private void add(CollectionOverview collection) {
    for (var shard : collection.shards()) {
      for (var replica : shard.replicas()) {
        if (replica.closed()) {
          keys.add(new Key(collection.name(), shard.shardId(), replica.peerId()));
        }
      }
    }
  }

  public boolean contains(String collection, CollectionReplicaPlacement.Replica replica) {
    return keys.contains(new Key(collection, replica.shardId(), replica.peerId()));
  }
}
