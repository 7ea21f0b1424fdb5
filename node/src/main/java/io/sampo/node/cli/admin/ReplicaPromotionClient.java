package io.sampo.node.cli.admin;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi.Replica;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi.Replicas;
import java.util.List;
import java.util.Map;

/** A client for the endpoints that compare the replicas of a shard and promote a stale one. */
public record ReplicaPromotionClient(RestClient client, String collection, int shard) {

  public List<Replica> replicas() throws AdminException, InterruptedException {
    return client.get(path(), Replicas.class).replicas();
  }

  public void promote(long peer) throws AdminException, InterruptedException {
    client.post(path() + "/promote", Map.of("peer_id", peer));
  }

  private String path() {
    return "/collections/%s/shards/%s/replicas".formatted(RestClient.segment(collection), shard);
  }
}
