package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The last <i>arrivals</i> that a peer has reported for up to {@value #SHARDS_PER_KEY} shards of
 * one collection, as the value of a metadata key. {@link ArrivalRules} defines the term.
 *
 * @param indexes the catalog index of each shard's arrival
 */
public record Arrivals(UUID collection, long peer, Map<Integer, Long> indexes) {
  /** A fork of many shards takes few commits, and a single move rewrites few bytes. */
  private static final int SHARDS_PER_KEY = 128;

  static final String PREFIX = VolumeRules.PREFIX + "arrived/";

  public Arrivals {
    indexes = Collections.unmodifiableMap(new TreeMap<>(indexes));
  }

  /** Returns the name of the key that holds a replica's arrival. */
  public static String key(PeerId peer, ReplicaId id) {
    return PREFIX + id.collection() + "/" + peer + "/" + id.shard().value() / SHARDS_PER_KEY;
  }

  /** Returns the index of a replica's reported arrival, or 0. */
  public static long reported(CatalogState state, PeerId peer, ReplicaId id) {
    return indexes(state, key(peer, id)).getOrDefault(id.shard().value(), 0L);
  }

  /** Returns the replicas for which a peer has reported another arrival since {@code before}. */
  public static List<ReplicaId> changed(CatalogState before, CatalogState after, PeerId peer) {
    var changed = new ArrayList<ReplicaId>();
    for (var key : changedKeys(before, after)) {
      var known = indexes(before, key);
      after
          .value(key, Arrivals.class)
          .filter(now -> now.peer == peer.value())
          .ifPresent(now ->
              now.indexes.forEach((shard, index) -> {
                if (!index.equals(known.get(shard))) {
                  changed.add(new ReplicaId(now.collection, new ShardId(shard)));
                }
              }));
    }
    return changed;
  }

  static List<String> changedKeys(CatalogState before, CatalogState after) {
    return after.keys().changesSince(before.keys()).stream()
        .map(PersistentMap.Change::key)
        .filter(key -> key.startsWith(PREFIX))
        .toList();
  }

  /** Returns the command that reports arrivals, which must all have the same {@link #key}. */
  public static CatalogCommand.SetKey report(
      CatalogState state, PeerId peer, Map<ReplicaId, Long> arrivals) {
    var any = arrivals.keySet().iterator().next();
    var indexes = new HashMap<>(indexes(state, key(peer, any)));
    arrivals.forEach((id, index) -> indexes.put(id.shard().value(), index));
    return new CatalogCommand.SetKey(
        key(peer, any), new Arrivals(any.collection(), peer.value(), indexes).toJson());
  }

  /** Returns a command that changes nothing. Its sender then has all earlier commits. */
  public static CatalogCommand barrier() {
    return new CatalogCommand.SetKey(PREFIX, null);
  }

  private static Map<Integer, Long> indexes(CatalogState state, String key) {
    return state.value(key, Arrivals.class).map(Arrivals::indexes).orElse(Map.of());
  }

  /** Returns a copy with only the replicas that the catalog has. */
  Arrivals retainedIn(CatalogState state) {
    var retained = new HashMap<>(indexes);
    retained
        .keySet()
        .removeIf(shard ->
            state
                .stateAt(new PeerId(peer), new ReplicaId(collection, new ShardId(shard)))
                .isEmpty());
    return new Arrivals(collection, peer, retained);
  }

  String toJson() {
    return CatalogCodec.text(this);
  }
}
