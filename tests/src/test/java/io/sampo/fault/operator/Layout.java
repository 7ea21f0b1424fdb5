package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a collection's replicas are, as one peer sees it.
 *
 * @param shards includes those without any replica
 * @param isChanging whether a transfer or a resharding is running
 */
record Layout(int shards, List<Replica> replicas, List<JsonNode> transfers, boolean isChanging) {
  private static final Set<String> IN_SYNC = Set.of("Active", "ActiveRead", "ReshardingScaleDown");

  record Replica(int shard, long peer, String state) {
    boolean isInSync() {
      return IN_SYNC.contains(state);
    }
  }

  static Optional<Layout> read(Machine asked, String collection) {
    return asked.ask("GET", path(collection), "").map(Layout::of);
  }

  static String path(String collection) {
    return "/collections/" + collection + "/cluster";
  }

  static Layout of(JsonNode info) {
    var transfers = info.path("shard_transfers").valueStream().toList();
    return new Layout(
        info.path("shard_count").asInt(),
        Stream.of("local_shards", "remote_shards")
            .flatMap(side -> info.path(side).valueStream())
            .map(replica ->
                new Replica(
                    replica.path("shard_id").asInt(),
                    replica.path("peer_id").asLong(info.path("peer_id").asLong()),
                    replica.path("state").asText()))
            .toList(),
        transfers,
        !transfers.isEmpty()
            || !info.path("resharding_operations").isEmpty()
            || info.has("resharding_rollback"));
  }

  boolean isSettled() {
    return !isChanging && replicas.stream().allMatch(Replica::isInSync);
  }

  /** Returns whether every shard has an in-sync replica on a peer other than these. */
  boolean survivesLossOf(Collection<Long> peers) {
    return hasEveryShard(
        replicas.stream().filter(Replica::isInSync).filter(one -> !peers.contains(one.peer())));
  }

  /** Returns whether one shard has an in-sync replica on a peer other than these. */
  boolean survivesLossOf(Collection<Long> peers, int shard) {
    return replicas.stream()
        .anyMatch(one -> one.shard() == shard && one.isInSync() && !peers.contains(one.peer()));
  }

  Set<Long> peers() {
    return replicas.stream().map(Replica::peer).collect(Collectors.toSet());
  }

  boolean hasShardWithoutReplica() {
    return !hasEveryShard(replicas.stream());
  }

  private boolean hasEveryShard(Stream<Replica> some) {
    return some.map(Replica::shard).distinct().count() >= shards;
  }
}
