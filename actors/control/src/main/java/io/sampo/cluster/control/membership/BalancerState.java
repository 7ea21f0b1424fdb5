package io.sampo.cluster.control.membership;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.control.catalog.CatalogCommand.RemovePeer;
import io.sampo.cluster.control.catalog.CatalogCommand.SetKey;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.PersistentMap;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.runtime.JsonMappers;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The balancer's cluster-wide state. It is stored in the free-form cluster metadata keys, which
 * every release preserves, so it survives a coordinator failover. Earlier releases let clients
 * write these keys too, so malformed names and values are ignored.
 *
 * @param auto the cluster-wide balancing mode, if set
 * @param traits the zone and listener flag of the peers that have either
 * @param draining the peers being drained
 * @param orders pending target replica counts per shard, keyed by the collection or peer that
 *     caused them
 * @param dropped the shards of which an operator has dropped a replica that they need
 */
public record BalancerState(
    Optional<BalanceMode> auto,
    Map<PeerId, PeerAttributes> traits,
    Set<PeerId> draining,
    SortedMap<String, Map<ReplicaId, Integer>> orders,
    Set<ReplicaId> dropped) {

  private static final String AUTO = "sampo/balance";
  private static final String PEER_ATTRIBUTES_PREFIX = CatalogState.PEER_ATTRIBUTES_PREFIX;
  private static final String DRAINING = CatalogState.DRAIN_PREFIX;
  private static final String DROPPED = CatalogState.DROPPED_PREFIX;
  private static final String REPLICA_TARGETS_PREFIX = "sampo/replicas/";

  /** A peer's published placement attributes. A listener receives writes but serves no reads. */
  public record PeerAttributes(String zone, boolean listener) {
    static final PeerAttributes NONE = new PeerAttributes("", false);
  }

  /** Returns true if the metadata key belongs to the balancer. */
  public static boolean isOwn(String key) {
    return key.equals(AUTO)
        || key.startsWith(PEER_ATTRIBUTES_PREFIX)
        || key.startsWith(ShardKeyPlacement.PREFIX)
        || key.startsWith(DRAINING)
        || key.startsWith(DROPPED)
        || key.startsWith(REPLICA_TARGETS_PREFIX);
  }

  public static BalancerState of(PersistentMap<String, String> keys) {
    var traits = new HashMap<PeerId, PeerAttributes>();
    var draining = new HashSet<PeerId>();
    var replicaTargets = new TreeMap<String, Map<ReplicaId, Integer>>();
    below(keys, PEER_ATTRIBUTES_PREFIX)
        .forEach((name, value) ->
            peer(name)
                .ifPresent(peer ->
                    traits.put(
                        peer,
                        new PeerAttributes(
                            value.path("zone").asText(""), value.path("listener").asBoolean()))));
    below(keys, DRAINING)
        .forEach(
            (name, value) -> peer(name).filter(_ -> value.booleanValue()).ifPresent(draining::add));
    below(keys, REPLICA_TARGETS_PREFIX)
        .forEach((name, value) -> replicaTargets.put(name, order(value)));
    return new BalancerState(
        Optional.ofNullable(keys.get(AUTO))
            .flatMap(text -> BalanceMode.of(JsonMappers.treeOrMissing(text).asText())),
        Map.copyOf(traits),
        Set.copyOf(draining),
        replicaTargets,
        below(keys, DROPPED).keySet().stream()
            .map(name -> name.split("/", 2))
            .flatMap(parts -> replica(parts[0], parts[parts.length - 1]).stream())
            .collect(Collectors.toUnmodifiableSet()));
  }

  private static Map<String, JsonNode> below(PersistentMap<String, String> keys, String prefix) {
    var found = new TreeMap<String, JsonNode>();
    keys.subMap(prefix, prefix + Character.MAX_VALUE)
        .forEach((key, text) ->
            found.put(key.substring(prefix.length()), JsonMappers.treeOrMissing(text)));
    return found;
  }

  private static Optional<PeerId> peer(String name) {
    try {
      return Optional.of(new PeerId(Long.parseLong(name)))
          .filter(peer -> peer.toString().equals(name));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static Map<ReplicaId, Integer> order(JsonNode value) {
    var replicas = new HashMap<ReplicaId, Integer>();
    for (var collection : value.properties()) {
      for (var shard : collection.getValue().properties()) {
        if (shard.getValue().asInt() > 0) {
          replica(collection.getKey(), shard.getKey())
              .ifPresent(id -> replicas.put(id, shard.getValue().asInt()));
        }
      }
    }
    return replicas;
  }

  private static Optional<ReplicaId> replica(String collection, String shard) {
    try {
      return Optional.of(
          new ReplicaId(UUID.fromString(collection), new ShardId(Integer.parseInt(shard))));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /**
   * Returns the stored target replica count of a shard, if any. A target set by a replication
   * factor change overrides one set by the removal of a peer.
   */
  public Optional<Integer> replicaTarget(ReplicaId shard) {
    var own = orders.getOrDefault(shard.collection().toString(), Map.of()).get(shard);
    if (own != null) {
      return Optional.of(own);
    }
    // A loop, because after the loss of a zone this runs for every shard and every lost peer.
    int most = 0;
    for (var order : orders.values()) {
      most = Math.max(most, order.getOrDefault(shard, 0));
    }
    return most == 0 ? Optional.empty() : Optional.of(most);
  }

  /**
   * Returns the target replica counts under {@code name}, if there are any. The name is the id of
   * the collection or peer that caused them.
   */
  public static Optional<Map<ReplicaId, Integer>> orderOf(Map<String, String> keys, String name) {
    return Optional.ofNullable(keys.get(REPLICA_TARGETS_PREFIX + name))
        .map(text -> order(JsonMappers.treeOrMissing(text)));
  }

  public PeerAttributes traits(PeerId peer) {
    return traits.getOrDefault(peer, PeerAttributes.NONE);
  }

  /** Returns a lookup of the peers' zones, which gives empty text for a peer without one. */
  public static Function<PeerId, String> zones(CatalogState catalog) {
    var state = of(catalog.keys());
    return peer -> state.traits(peer).zone();
  }

  /** Returns the command to set the cluster-wide mode; null restores each peer's own setting. */
  public static SetKey set(@Nullable BalanceMode auto) {
    return new SetKey(
        AUTO, auto == null ? null : JsonMappers.PLAIN.valueToTree(auto.label()).toString());
  }

  public static SetKey set(PeerId peer, PeerAttributes traits) {
    return new SetKey(
        PEER_ATTRIBUTES_PREFIX + peer,
        traits.equals(PeerAttributes.NONE)
            ? null
            : JsonMappers.PLAIN
                .createObjectNode()
                .put("zone", traits.zone())
                .put("listener", traits.listener())
                .toString());
  }

  public static boolean isDraining(CatalogState catalog, PeerId peer) {
    return "true".equals(catalog.keys().get(DRAINING + peer));
  }

  public static SetKey drain(PeerId peer, boolean drains) {
    return new SetKey(DRAINING + peer, drains ? "true" : null);
  }

  /** Returns the command that lets the balancer add missing replicas of a shard again. */
  public static SetKey forgetDrop(ReplicaId shard) {
    return new SetKey(DROPPED + shard.collection() + "/" + shard.shard(), null);
  }

  /** Returns the command that removes a drained peer, unless its drain has been cancelled. */
  public static RemovePeer removal(PeerId peer) {
    return new RemovePeer(peer, false, DRAINING + peer);
  }

  /** Returns a state in which these peers count as draining too. */
  public BalancerState withDraining(Set<PeerId> peers) {
    var all = new HashSet<>(draining);
    return all.addAll(peers)
        ? new BalancerState(auto, traits, Set.copyOf(all), orders, dropped)
        : this;
  }

  /**
   * Returns the command that stores target replica counts for {@code name}, a collection UUID or
   * peer id. An empty map removes them.
   */
  public static SetKey order(String name, Map<ReplicaId, Integer> replicas) {
    var json = JsonMappers.PLAIN.createObjectNode();
    replicas.forEach((shard, number) ->
        json.withObjectProperty(shard.collection().toString())
            .put(shard.shard().toString(), number));
    return new SetKey(REPLICA_TARGETS_PREFIX + name, replicas.isEmpty() ? null : json.toString());
  }

  /**
   * Returns the commands that delete the balancer's metadata entries for peers that have left the
   * cluster.
   */
  public List<SetKey> staleKeys(Set<PeerId> known) {
    var left = new HashSet<SetKey>();
    traits.keySet().stream()
        .filter(peer -> !known.contains(peer))
        .forEach(peer -> left.add(set(peer, PeerAttributes.NONE)));
    draining.stream()
        .filter(peer -> !known.contains(peer))
        .forEach(peer -> left.add(drain(peer, false)));
    return List.copyOf(left);
  }
}
