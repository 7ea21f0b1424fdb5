package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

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

  /** Returns the command that adds one shard without an incarnation, or removes one. */
  public static CatalogCommand.StartResharding reshard(
      UUID collection, UUID uuid, boolean up, @Nullable ShardKey key, List<PeerId> peers) {
    return new CatalogCommand.StartResharding(collection, uuid, up, key, peers, null, false);
  }

  /** As {@link #resize(int, int, boolean)}, with new shards that get no incarnation. */
  public static CatalogCommand.StartResharding resize(int from, int to) {
    return resize(from, to, false);
  }

  /** Returns the command that reshards to a count, with any new shards on peer 1. */
  public static CatalogCommand.StartResharding resize(int from, int to, boolean fenced) {
    var peers = List.of(new PeerId(1));
    return new CatalogCommand.StartResharding(
        COLLECTION_ID,
        new UUID(1, 2),
        to > from,
        null,
        peers,
        new CatalogCommand.StartResharding.Resize(
            from, to, Collections.nCopies(Math.max(0, to - from - 1), peers)),
        fenced);
  }

  /** Returns the catalog after a whole resharding to this number of shards. */
  public static CatalogState resharded(CatalogState state, int shards) {
    var now = opened(committed(state, resize(entry(state).shards().size(), shards, true)));
    long number = entry(now).lastResharding();
    for (var stage :
        List.of(
            ReshardingStage.HANDING_OVER,
            ReshardingStage.READ_HASH_RING_COMMITTED,
            ReshardingStage.WRITE_HASH_RING_COMMITTED)) {
      long since = Objects.requireNonNull(entry(now).resharding()).since();
      now =
          committed(now, new CatalogCommand.AdvanceResharding(COLLECTION_ID, number, since, stage));
    }
    return committed(now, new CatalogCommand.EndResharding(COLLECTION_ID, number, Map.of()));
  }

  /** Returns a catalog with that many shards, each Active on peer 1. */
  public static CatalogState withShards(int shards) {
    return with(Collections.nCopies(shards, Map.of(1L, ReplicaState.ACTIVE)), List.of());
  }

  /** Returns the catalog after a resharding's new replicas on its first peer have opened. */
  public static CatalogState opened(CatalogState state) {
    var change = Objects.requireNonNull(entry(state).resharding());
    return after(
        state,
        new CatalogCommand.SetReplicaStates(
            entry(state).uuid(),
            change.shards(),
            new PeerId(change.peer()),
            ReplicaState.PARTIAL,
            ReplicaState.ACTIVE));
  }

  /** As {@link #after}, but also records the command's id and what {@link VolumeRules} adds. */
  public static CatalogState committed(CatalogState state, CatalogCommand command) {
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    var id = new UUID(state.index(), command.toString().hashCode());
    return CatalogStateMachine.evolve(state, VolumeRules.record(state, decision).change(id));
  }

  /** Returns the catalog after applying the command, which must succeed. */
  public static CatalogState after(CatalogState state, CatalogCommand command) {
    return ShardKeyFixtures.evolve(state, command);
  }
}
