package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One peer's view of a collection's replica states.
 *
 * @param local states by shard
 * @param remote states by shard and peer, such as {@code 0@123}
 */
record ReplicaStates(
    long peer,
    Map<Integer, String> local,
    Map<String, String> remote,
    List<String> transfers,
    boolean reshards) {

  ReplicaStates {
    local = Map.copyOf(local);
    remote = Map.copyOf(remote);
    transfers = List.copyOf(transfers);
  }

  /** Fetches the peer's view; returns empty if the request fails. */
  static Optional<ReplicaStates> of(Peer peer, String collection) {
    return peer.get("/collections/" + collection + "/cluster")
                instanceof RequestOutcome.Responded given
            && given.status() == 200
        ? Optional.of(of(given.result()))
        : Optional.empty();
  }

  private static ReplicaStates of(JsonNode result) {
    var local = new TreeMap<Integer, String>();
    var remote = new TreeMap<String, String>();
    var transfers = new ArrayList<String>();
    result
        .path("local_shards")
        .forEach(shard -> local.put(shard.path("shard_id").asInt(), shard.path("state").asText()));
    result
        .path("remote_shards")
        .forEach(shard ->
            remote.put(
                shard.path("shard_id").asInt() + "@" + shard.path("peer_id").asLong(),
                shard.path("state").asText()));
    result.path("shard_transfers").forEach(transfer -> transfers.add(transfer.toString()));
    return new ReplicaStates(
        result.path("peer_id").asLong(),
        local,
        remote,
        transfers,
        !result.path("resharding_operations").isEmpty() || result.has("resharding_rollback"));
  }

  int replicas() {
    return local.size() + remote.size();
  }

  /** Returns the number of replicas of each shard. */
  Map<Integer, Long> copies() {
    return Stream.concat(
            local.keySet().stream(),
            remote.keySet().stream().map(key -> Integer.valueOf(key.split("@", 2)[0])))
        .collect(Collectors.groupingBy(shard -> shard, Collectors.counting()));
  }

  int shards() {
    return copies().size();
  }

  boolean areActive() {
    return !reshards
        && transfers.isEmpty()
        && local.values().stream().allMatch("Active"::equals)
        && remote.values().stream().allMatch("Active"::equals);
  }

  /** Returns whether a shard of several replicas has an Active one only on the other peer. */
  boolean dependsOn(long other) {
    return copies().entrySet().stream()
        .filter(shard -> shard.getValue() > 1 && !"Active".equals(local.get(shard.getKey())))
        .map(shard -> shard.getKey() + "@")
        .anyMatch(shard ->
            remote.entrySet().stream()
                .filter(replica -> replica.getKey().startsWith(shard))
                .filter(replica -> replica.getValue().equals("Active"))
                .allMatch(replica -> replica.getKey().equals(shard + other)));
  }

  /** Returns the state of a shard's replica on the given peer. */
  Optional<String> state(int shard, long on) {
    return Optional.ofNullable(on == peer ? local.get(shard) : remote.get(shard + "@" + on));
  }

  /** Returns content digests by shard and peer, omitting peers that do not respond. */
  static Map<Integer, Map<String, String>> digests(Collection<Peer> peers, String collection) {
    var digests = new TreeMap<Integer, Map<String, String>>();
    for (var peer : peers) {
      if (peer.get("/collections/" + collection + "/digest")
              instanceof RequestOutcome.Responded given
          && given.status() == 200) {
        given
            .result()
            .path("shards")
            .forEach(shard ->
                digests
                    .computeIfAbsent(shard.path("shard_id").asInt(), _ -> new TreeMap<>())
                    .put(
                        peer.toString(),
                        shard.path("points_count").asLong()
                            + " points "
                            + shard.path("digest").asText()));
      }
    }
    return digests;
  }
}
