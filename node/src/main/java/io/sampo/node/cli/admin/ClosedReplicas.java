package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.Set;

/** The replicas that have closed their files because they are idle. */
public final class ClosedReplicas {
  private record Key(String collection, int shard, long peer) {}

  private final Set<Key> keys = new HashSet<>();

  private ClosedReplicas() {}

  /** Reads them from the cluster overview. */
  public static ClosedReplicas read(RestClient client) throws AdminException, InterruptedException {
    var closed = new ClosedReplicas();
    ClusterInspector.overview(client).path("collections").forEach(closed::add);
    return closed;
  }

  private void add(JsonNode collection) {
    for (var shard : collection.path("shards")) {
      for (var replica : shard.path("replicas")) {
        if (replica.path("closed").asBoolean()) {
          keys.add(
              new Key(
                  collection.path("name").asText(),
                  shard.path("shard_id").asInt(),
                  replica.path("peer_id").asLong()));
        }
      }
    }
  }

  public boolean contains(String collection, CollectionReplicaPlacement.Replica replica) {
    return keys.contains(new Key(collection, replica.shardId(), replica.peerId()));
  }
}
