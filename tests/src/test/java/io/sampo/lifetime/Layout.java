package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A collection's replicas, as one peer reports them.
 *
 * @param replicas those of the normal peers
 * @param listened those of the listener
 * @param busy whether a transfer or a resharding is running
 */
record Layout(List<Replica> replicas, List<Replica> listened, boolean busy, boolean resharding) {
  record Replica(int shard, String key, long peer, String state) {
    boolean isActive() {
      return state.equals("Active");
    }
  }

  static Layout of(JsonNode info, Optional<Long> listener) {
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
    var listened =
        replicas.stream().filter(one -> listener.equals(Optional.of(one.peer()))).toList();
    replicas.removeAll(listened);
    return new Layout(
        replicas, listened, resharding || !info.path("shard_transfers").isEmpty(), resharding);
  }

  /** Returns true if the listener has a whole copy of each shard that serves requests. */
  boolean isListenedTo() {
    return replicas.stream()
        .filter(Replica::isActive)
        .allMatch(served ->
            listened.stream()
                .anyMatch(one -> one.shard() == served.shard() && one.state().equals("Listener")));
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
