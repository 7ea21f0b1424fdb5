package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/**
 * The shards that a listener of the catalog has yet to examine, by collection. Changes of the
 * catalog add shards, and the listener removes those for which it has nothing left to do. Not
 * thread-safe.
 */
final class PendingShards {
  private final Function<CollectionChange, List<ShardId>> affected;
  private final Map<UUID, SortedSet<ShardId>> shards = new LinkedHashMap<>();
  private CatalogState state = CatalogState.EMPTY;

  /** Creates an empty set; {@code affected} selects the shards that a change adds. */
  PendingShards(Function<CollectionChange, List<ShardId>> affected) {
    this.affected = affected;
  }

  /** Adds the shards that have changed since the last call, or all of them at the first call. */
  void follow(CatalogState next) {
    for (var change : next.changesSince(state)) {
      if (change.after() != null) {
        affected.apply(change).forEach(shard -> add(change.entry().replica(shard)));
      }
    }
    state = next;
  }

  /** Ignores all changes up to this state. */
  void skipTo(CatalogState next) {
    state = next;
  }

  void add(ReplicaId id) {
    shards
        .computeIfAbsent(
            id.collection(), _ -> new TreeSet<>(Comparator.comparingInt(ShardId::value)))
        .add(id.shard());
  }

  /** Returns the collections with pending shards, and forgets those that no longer exist. */
  List<CollectionEntry> collections() {
    shards.keySet().removeIf(collection -> state.collection(collection).isEmpty());
    return shards.keySet().stream()
        .flatMap(collection -> state.collection(collection).stream())
        .toList();
  }

  /** Removes and returns a collection's pending shards, in ascending order. */
  List<ShardId> take(CollectionEntry entry) {
    var taken = shards.remove(entry.uuid());
    return taken == null ? List.of() : List.copyOf(taken);
  }
}
