package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client for the endpoints that compare the replicas of a shard and promote a stale one. */
public record ReplicaPromotionClient(RestClient client, String collection, int shard) {
  /**
   * A replica and, if it is open, what it holds.
   *
   * @param status {@code open}, {@code set_aside}, {@code down} or {@code unknown}
   * @param error why it is set aside
   * @param behind the number of operations that it lacks and another open replica has
   */
  public record Replica(
      long peer,
      String state,
      boolean inSync,
      String status,
      @Nullable String error,
      long points,
      @Nullable String lastWrite,
      long behind) {
    public boolean isOpen() {
      return status.equals("open");
    }

    public boolean isLost() {
      return status.equals("down") || status.equals("set_aside");
    }
  }

  public List<Replica> replicas() throws AdminException, InterruptedException {
    return client
        .get(path())
        .path("replicas")
        .valueStream()
        .map(ReplicaPromotionClient::replica)
        .toList();
  }

  public void promote(long peer) throws AdminException, InterruptedException {
    client.post(path() + "/promote", Map.of("peer_id", peer));
  }

  private String path() {
    return "/collections/%s/shards/%s/replicas".formatted(RestClient.segment(collection), shard);
  }

  private static Replica replica(JsonNode json) {
    return new Replica(
        json.path("peer_id").asLong(),
        json.path("state").asText(),
        json.path("in_sync").asBoolean(),
        json.path("status").asText(),
        json.path("error").textValue(),
        json.path("points_count").asLong(),
        json.path("last_write").textValue(),
        json.path("operations_behind").asLong());
  }
}
