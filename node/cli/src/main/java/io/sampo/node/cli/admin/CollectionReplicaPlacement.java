package io.sampo.node.cli.admin;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a collection and the operations that move them. A shard key is a JSON string or
 * number, or a {@code MissingNode} with automatic sharding.
 *
 * @param self the id of the peer that responded, also if it runs standalone
 * @param shardCount includes shards without any replica, and shards that are being added
 * @param rollsBack true while the copies of an aborted resharding are being deleted
 */
public record CollectionReplicaPlacement(
    @JsonIgnore long self,
    int shardCount,
    List<Replica> replicas,
    List<Transfer> transfers,
    @Nullable Resharding resharding,
    boolean rollsBack) {
  public CollectionReplicaPlacement {
    replicas = List.copyOf(replicas);
    transfers = List.copyOf(transfers);
  }

  /**
   * A replica and its state in the cluster metadata. The state does not show whether the replica's
   * peer is up.
   */
  public record Replica(int shardId, JsonNode shardKey, long peerId, String state) {
    private static final Set<String> READABLE =
        Set.of("Active", "ActiveRead", "ReshardingScaleDown");

    boolean servesReads() {
      return READABLE.contains(state);
    }
  }

  /**
   * A running shard transfer.
   *
   * @param move true if the source's replica is dropped afterwards
   * @param progress the server's description
   */
  public record Transfer(
      int shardId, long from, long to, boolean move, String method, String progress) {}

  /** A running resharding, which adds ({@code up}) or removes ({@code down}) shards. */
  public record Resharding(String direction, List<Integer> shardIds) {
    public boolean addsShard() {
      return direction.equals("up");
    }
  }

  static String path(String collection) {
    return RestClient.collectionPath(collection) + "/cluster";
  }

  /** Fetches the replica placement of a collection or alias from the server. */
  public static CollectionReplicaPlacement read(RestClient client, String collection) {
    var json = client.get(path(collection));
    long self = json.path("peer_id").asLong();
    var resharding = json.at("/resharding_operations/0");
    return new CollectionReplicaPlacement(
        self,
        json.path("shard_count").asInt(),
        Stream.concat(
                json.path("local_shards").valueStream(), json.path("remote_shards").valueStream())
            .map(replica -> replica(replica, self))
            .sorted(Comparator.comparingInt(Replica::shardId).thenComparingLong(Replica::peerId))
            .toList(),
        json.path("shard_transfers")
            .valueStream()
            .map(CollectionReplicaPlacement::transfer)
            .toList(),
        resharding.isMissingNode() ? null : resharding(resharding),
        json.has("resharding_rollback"));
  }

  private static Resharding resharding(JsonNode json) {
    var ids =
        json.has("shard_ids")
            ? json.path("shard_ids").valueStream()
            : Stream.of(json.path("shard_id"));
    return new Resharding(json.path("direction").asText(), ids.map(JsonNode::asInt).toList());
  }

  private static Replica replica(JsonNode json, long self) {
    return new Replica(
        json.path("shard_id").asInt(),
        json.path("shard_key"),
        json.path("peer_id").asLong(self),
        json.path("state").asText());
  }

  private static Transfer transfer(JsonNode json) {
    return new Transfer(
        json.path("shard_id").asInt(),
        json.path("from").asLong(),
        json.path("to").asLong(),
        !json.path("sync").asBoolean() && !json.has("to_shard_id"),
        json.path("method").asText(),
        json.path("comment").asText());
  }

  /** Returns true while a resharding is running or being rolled back. */
  public boolean reshards() {
    return resharding != null || rollsBack;
  }

  boolean hasRemoteReplicas() {
    return replicas.stream().anyMatch(replica -> replica.peerId() != self);
  }

  boolean isMoveTarget(Replica replica) {
    return transfers.stream()
        .filter(Transfer::move)
        .anyMatch(move -> move.shardId() == replica.shardId() && move.to() == replica.peerId());
  }

  /** Returns the shard keys; there are none with automatic sharding. */
  public List<JsonNode> shardKeys() {
    return replicas.stream()
        .map(Replica::shardKey)
        .filter(JsonNode::isValueNode)
        .distinct()
        .toList();
  }

  /**
   * Counts the shards of a shard key, or all shards if {@code key} is a JSON {@code MissingNode}.
   */
  public int shardsOf(JsonNode key) {
    return key.isMissingNode()
        ? shardCount
        : (int)
            replicas.stream()
                .filter(replica -> replica.shardKey().equals(key))
                .map(Replica::shardId)
                .distinct()
                .count();
  }
}
