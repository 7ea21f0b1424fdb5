package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.ShardingMethod;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Builds catalog states of a shard with one replica on each of peers 1 to 3. */
public final class ThreeReplicas {
  private static final UUID COLLECTION = new UUID(0, 1);
  public static final ReplicaId SHARD = new ReplicaId(COLLECTION, new ShardId(0));
  public static final PeerId SELF = new PeerId(1);
  public static final PeerId OTHER = new PeerId(2);

  private ThreeReplicas() {}

  /** Returns a catalog in which the replicas on peers 1 to 3 have the given states. */
  public static CatalogState state(long index, ReplicaState... states) {
    return state(index, Map.of(0, Map.of(1L, states[0], 2L, states[1], 3L, states[2])));
  }

  /** Returns a catalog with the given replica states, by shard id and peer id. */
  public static CatalogState state(long index, Map<Integer, Map<Long, ReplicaState>> shards) {
    var config = ShardKeyFixtures.collection("c", ShardingMethod.AUTO).config();
    var entry =
        new CollectionEntry(
            "c", COLLECTION, config, Map.of(), new TreeMap<>(shards), List.of(), List.of(), 0);
    return new CatalogState(
        index,
        new TreeMap<>(Map.of("c", entry)),
        new TreeMap<>(),
        new TreeMap<>(),
        RecentCommandOutcomes.NONE);
  }
}
