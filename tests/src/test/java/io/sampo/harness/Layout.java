package io.sampo.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a collection's replicas are, as one peer sees it. Peers that agree have equal layouts.
 *
 * @param shards includes those without any replica
 * @param replicas ordered by shard and peer
 */
public record Layout(
    int shards, List<Replica> replicas, List<JsonNode> transfers, boolean resharding) {
  private static final Set<String> IN_SYNC = Set.of("Active", "ActiveRead", "ReshardingScaleDown");

  /** One replica. Its key is empty in a collection without shard keys. */
  public record Replica(int shard, String key, long peer, String state) {
    public boolean isActive() {
      return state.equals("Active");
    }

    public boolean isInSync() {
      return IN_SYNC.contains(state);
    }

    /** Returns the members of a command that transfers this replica. */
    public ObjectNode to(long target) {
      return Json.object("shard_id", shard, "from_peer_id", peer, "to_peer_id", target);
    }
  }

  /** Asks a peer, and returns empty if the request fails. */
  public static Optional<Layout> read(Rest asked, String collection) {
    return asked.get(path(collection)).ifOk().map(Layout::of);
  }

  public static String path(String collection) {
    return "/collections/" + collection + "/cluster";
  }

  /** Returns the request for an operation on a collection's shards, such as {@code move_shard}. */
  public static Request command(String collection, String operation, JsonNode members) {
    return Request.of("POST", path(collection), "").members(operation, members);
  }

  public static Layout of(JsonNode info) {
    var replicas =
        Stream.of("local_shards", "remote_shards")
            .flatMap(side -> info.path(side).valueStream())
            .map(replica ->
                new Replica(
                    replica.path("shard_id").asInt(),
                    replica.path("shard_key").asText(""),
                    replica.path("peer_id").asLong(info.path("peer_id").asLong()),
                    replica.path("state").asText()))
            .sorted(Comparator.comparingInt(Replica::shard).thenComparingLong(Replica::peer))
            .toList();
    boolean resharding =
        !info.path("resharding_operations").isEmpty() || info.hasNonNull("resharding_rollback");
    return new Layout(
        info.path("shard_count").asInt(),
        replicas,
        Json.elements(info.path("shard_transfers")),
        resharding);
  }

  /** Returns the layout with only some of its replicas. */
  public Layout where(Predicate<Replica> condition) {
    return new Layout(shards, replicas.stream().filter(condition).toList(), transfers, resharding);
  }

  public List<Replica> on(long peer) {
    return where(replica -> replica.peer() == peer).replicas;
  }

  public List<Replica> ofShard(int shard) {
    return where(replica -> replica.shard() == shard).replicas;
  }

  /** Returns the replicas of the shards that a peer lacks. */
  public List<Replica> movableTo(long peer) {
    return where(replica -> state(replica.shard(), peer).isEmpty()).replicas;
  }

  /** Returns the state of a shard's replica on a peer, or an empty text if it has none. */
  public String state(int shard, long peer) {
    return on(peer).stream()
        .filter(one -> one.shard() == shard)
        .map(Replica::state)
        .findAny()
        .orElse("");
  }

  public NavigableMap<Integer, List<Replica>> byShard() {
    return replicas.stream()
        .collect(Collectors.groupingBy(Replica::shard, TreeMap::new, Collectors.toList()));
  }

  /** Returns the number of shards of each key. */
  public NavigableMap<String, Integer> shardCounts() {
    var counts = new TreeMap<String, Integer>();
    byShard().values().forEach(shard -> counts.merge(shard.getFirst().key(), 1, Integer::sum));
    return counts;
  }

  public Set<Long> peers() {
    return replicas.stream().map(Replica::peer).collect(Collectors.toSet());
  }

  /** Returns whether a transfer or a resharding is running. */
  public boolean isChanging() {
    return resharding || !transfers.isEmpty();
  }

  public boolean isSettled() {
    return !isChanging() && replicas.stream().allMatch(Replica::isInSync);
  }

  /** Like {@link #isSettled}, and no replica is in a state of a resharding. */
  public boolean isActive() {
    return !isChanging() && replicas.stream().allMatch(Replica::isActive);
  }

  /** Returns whether every shard has an in-sync replica on a peer other than these. */
  public boolean survivesLossOf(Collection<Long> peers) {
    return !where(one -> one.isInSync() && !peers.contains(one.peer())).hasShardWithoutReplica();
  }

  /** Returns whether one shard has an in-sync replica on a peer other than these. */
  public boolean survivesLossOf(Collection<Long> peers, int shard) {
    return ofShard(shard).stream().anyMatch(one -> one.isInSync() && !peers.contains(one.peer()));
  }

  public boolean hasShardWithoutReplica() {
    return byShard().size() < shards;
  }
}
