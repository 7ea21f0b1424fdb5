package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;

/** Builds catalog states of one collection, {@code c}, with given replica states. */
public final class CatalogFixtures {
  /** The collection's UUID. */
  public static final UUID COLLECTION_ID = new UUID(3, 4);

  private CatalogFixtures() {}

  /**
   * Builds a catalog with shards numbered from 0. Each map gives one shard's replica states by peer
   * id.
   */
  public static CatalogState with(
      List<Map<Long, ReplicaState>> shards, List<TransferEntry> transfers) {
    var numbered = new TreeMap<Integer, Map<Long, ReplicaState>>();
    shards.forEach(replicas -> numbered.put(numbered.size(), replicas));
    var entry =
        new CollectionEntry(
            "c",
            COLLECTION_ID,
            MetadataFixtures.collection("c", null).config(),
            Map.of(),
            numbered,
            transfers,
            List.of(),
            0);
    return CatalogState.EMPTY.with(entry);
  }

  /** Returns the catalog entry of collection {@code c}. */
  public static CollectionEntry entry(CatalogState state) {
    return state.resolve("c").orElseThrow();
  }

  /** Returns the catalog after the first replica of a resharding's new shard has opened. */
  public static CatalogState opened(CatalogState state) {
    var change = Objects.requireNonNull(entry(state).resharding());
    return after(
        state,
        new CatalogCommand.SetReplicaStates(
            entry(state).uuid(),
            List.of(new ShardId(change.shard())),
            new PeerId(change.peer()),
            ReplicaState.PARTIAL,
            ReplicaState.ACTIVE));
  }

  /** Returns the catalog after applying the command, which must succeed. */
  public static CatalogState after(CatalogState state, CatalogCommand command) {
    return ShardKeyFixtures.evolve(state, command);
  }
}
