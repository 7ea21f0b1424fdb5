package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A collection's replicas, as one peer reports them.
 *
 * @param busy whether a transfer or a resharding is running
 */
record Layout(List<Replica> replicas, boolean busy, boolean resharding) {
  record Replica(int shard, String key, long peer, String state) {
    boolean isActive() {
      return state.equals("Active");
    }
  }

  static Layout of(JsonNode info) {
    var replicas = new ArrayList<Replica>();
    for (var list : List.of("local_shards", "remote_shards")) {
      for (var shard : info.path(list)) {
        replicas.add(
            new Replica(
                shard.path("shard_id").asInt(),
                shard.path("shard_key").asText(Keys.NONE),
                shard.path("peer_id").asLong(info.path("peer_id").asLong()),
                shard.path("state").asText()));
      }
    }
    replicas.sort(Comparator.comparingInt(Replica::shard).thenComparingLong(Replica::peer));
    boolean resharding =
        !info.path("resharding_operations").isEmpty() || info.hasNonNull("resharding_rollback");
    return new Layout(replicas, resharding || !info.path("shard_transfers").isEmpty(), resharding);
  }

  /** Returns the number of shards of each key. */
  NavigableMap<String, Integer> shardCounts() {
    var counts = new TreeMap<String, Integer>();
    byShard().values().forEach(shard -> counts.merge(shard.getFirst().key(), 1, Integer::sum));
    return counts;
  }

  NavigableMap<Integer, List<Replica>> byShard() {
    return replicas.stream()
        .collect(Collectors.groupingBy(Replica::shard, TreeMap::new, Collectors.toList()));
  }
}
