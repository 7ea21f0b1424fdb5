package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sampo.cluster.control.catalog.CatalogEvent.CollectionCreated;
import io.sampo.cluster.control.catalog.CatalogEvent.MultiShardReshardingStarted;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingStarted;
import io.sampo.cluster.control.catalog.CatalogEvent.ShardKeyCreated;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferFinished;
import io.sampo.runtime.JsonMappers;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives listener nodes a replica of each new shard, in addition to those that its command places.
 *
 * <ul>
 *   <li>A new collection or shard key gets a Listener replica on each listener. A key with a {@link
 *       ShardKeyPlacement} gets one only on the listeners that are listed.
 *   <li>A shard that resharding adds gets a replica on each listener that holds one of its sources.
 *       It starts as Partial like the others, because the peer may have an earlier shard of that
 *       id.
 *   <li>A Partial key must have one replica until {@code replicate_points} has filled it. It then
 *       gets a Dead one on each listener of its source, which the usual recovery fills.
 * </ul>
 *
 * <p>A shard that has replicas on listeners only is left as it is, because one of them must serve.
 * The additions are part of the events, so peers of every version derive the same catalog.
 */
public final class ListenerRules {
  private final CatalogState state;
  private final List<PeerId> listeners;

  private ListenerRules(CatalogState state, List<PeerId> listeners) {
    this.state = state;
    this.listeners = listeners;
  }

  /**
   * Returns the decision with the listeners' replicas.
   *
   * @param stays tests whether a peer is a member that is not leaving
   */
  public static CatalogCommandDecision addReplicas(
      CatalogState state,
      CatalogCommand command,
      CatalogCommandDecision decision,
      Predicate<PeerId> stays) {
    if (state.listeners().isEmpty()) {
      return decision;
    }
    var listed = command instanceof CatalogCommand.CreateShardKey create ? create.listed() : null;
    var rules =
        new ListenerRules(
            state,
            state.listeners().stream()
                .filter(stays)
                .filter(peer -> !state.keys().containsKey(CatalogState.DRAIN_PREFIX + peer))
                .filter(peer -> listed == null || listed.contains(peer))
                .toList());
    var draft = new CatalogDraft(state, decision.events().stream().map(rules::extend).toList());
    for (var event : decision.events()) {
      if (event instanceof TransferFinished(_, var name, var number)) {
        var entry = CatalogStateMachine.entry(state, name);
        entry
            .transfer(number)
            .filter(transfer -> transfer.toShard() != null)
            .ifPresent(copy -> rules.addToFilledKey(draft, entry, copy));
      }
    }
    return decision.with(draft.events());
  }

  /**
   * Returns the shards of which a listener should have a whole copy, but has none. A shard without
   * an in-sync replica does not count, because it is still being created or is lost.
   */
  public static List<ShardId> missingShards(
      CatalogState state, CollectionEntry entry, PeerId listener) {
    if (state.keys().containsKey(CatalogState.DRAIN_PREFIX + listener)) {
      return List.of();
    }
    return entry.shardIds().stream()
        .filter(shard ->
            entry
                .stateAt(listener, shard)
                .map(replica -> !replica.holdsData())
                .orElseGet(() -> ShardKeyPlacement.of(state, entry, shard).allows(listener)))
        .filter(entry::hasActive)
        .toList();
  }

  private CatalogEvent extend(CatalogEvent event) {
    if (event instanceof CollectionCreated(var index, var entry) && !entry.shards().isEmpty()) {
      var shards = extend(entry.shards(), listeners, ReplicaState.LISTENER);
      return new CollectionCreated(index, entry.withAddedShards(shards, null));
    }
    if (event instanceof ShardKeyCreated(var index, var name, var key, var shards)
        && shards.values().stream().noneMatch(one -> one.containsValue(ReplicaState.PARTIAL))) {
      return new ShardKeyCreated(
          index, name, key, extend(shards, listeners, ReplicaState.LISTENER));
    }
    if (event instanceof ReshardingStarted(var index, var name, var resharding, var replicas)) {
      return new ReshardingStarted(
          index,
          name,
          resharding,
          extendShard(replicas, ofSources(name, resharding), ReplicaState.PARTIAL));
    }
    if (event
        instanceof MultiShardReshardingStarted(var index, var name, var resharding, var added)) {
      return new MultiShardReshardingStarted(
          index,
          name,
          resharding,
          extend(added, ofSources(name, resharding), ReplicaState.PARTIAL));
    }
    return event;
  }

  private SortedMap<Integer, Map<Long, ReplicaState>> extend(
      Map<Integer, Map<Long, ReplicaState>> shards, List<PeerId> peers, ReplicaState initial) {
    var extended = new TreeMap<Integer, Map<Long, ReplicaState>>();
    shards.forEach((shard, replicas) -> extended.put(shard, extendShard(replicas, peers, initial)));
    return extended;
  }

  private Map<Long, ReplicaState> extendShard(
      Map<Long, ReplicaState> replicas, List<PeerId> peers, ReplicaState initial) {
    if (replicas.keySet().stream().map(PeerId::new).allMatch(state.listeners()::contains)) {
      return replicas;
    }
    var extended = new HashMap<>(replicas);
    peers.forEach(peer -> extended.put(peer.value(), initial));
    return extended;
  }

  private List<PeerId> ofSources(String collection, ReshardingEntry resharding) {
    var entry = CatalogStateMachine.entry(state, collection);
    return holding(entry, ReshardingRules.shards(entry, resharding.key()));
  }

  private List<PeerId> holding(CollectionEntry entry, Collection<ShardId> shards) {
    return listeners.stream()
        .filter(peer -> shards.stream().anyMatch(shard -> entry.stateAt(peer, shard).isPresent()))
        .toList();
  }

  private void addToFilledKey(CatalogDraft draft, CollectionEntry entry, TransferEntry copy) {
    var target = new ShardId(copy.target());
    var placement = ShardKeyPlacement.of(state, entry, target);
    for (var peer : holding(entry, List.of(new ShardId(copy.shard())))) {
      if (entry.stateAt(peer, target).isEmpty() && placement.allows(peer)) {
        draft.setReplica(entry, target, peer, ReplicaState.DEAD);
      }
    }
  }

  /** Returns the listeners after a metadata key was set, or removed if the value is null. */
  static Set<PeerId> afterKey(Set<PeerId> listeners, String key, @Nullable String json) {
    if (!key.startsWith(CatalogState.PEER_ATTRIBUTES_PREFIX)) {
      return listeners;
    }
    try {
      var peer =
          new PeerId(Long.parseLong(key.substring(CatalogState.PEER_ATTRIBUTES_PREFIX.length())));
      var changed = new HashSet<>(listeners);
      changed.remove(peer);
      if (json != null && JsonMappers.PLAIN.readTree(json).path("listener").asBoolean()) {
        changed.add(peer);
      }
      return Set.copyOf(changed);
    } catch (NumberFormatException | JsonProcessingException _) {
      return listeners; // earlier releases let clients write any key
    }
  }
}
