package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCommand.CreateCollection;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogEvent.KeySet;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Factories for metadata log operations and their parts. */
public final class MetadataFixtures {
  private MetadataFixtures() {}

  static UUID id(long number) {
    return new UUID(number, number);
  }

  /** Builds a catalog change with one event and the given command id. */
  static CatalogChange change(long command, CatalogEvent event) {
    return new CatalogChange(id(command), List.of(event), new CommandOutcome(true, null));
  }

  static CatalogChange keySet(long index) {
    return change(index, new KeySet(index, "key" + index, Long.toString(index)));
  }

  static MemberId member(long peer, int life) {
    return MemberId.of(new PeerId(peer), life);
  }

  static PeerRegistry.Peer peer(long peer, int life) {
    return new PeerRegistry.Peer(member(peer, life).value(), "http://p" + peer, "1.19.0", id(peer));
  }

  static ClusterState after(ClusterState state, RaftLogOperation... operations) {
    var now = state;
    for (var operation : operations) {
      now = ClusterStateTransitions.apply(now, operation).state();
    }
    return now;
  }

  /**
   * Returns a command that creates a collection with user metadata and one shard, whose only
   * replica is on peer 5.
   */
  public static CreateCollection collection(
      String name, @Nullable Map<String, @Nullable Object> metadata) {
    var params =
        new CollectionParams(
            VectorsConfig.unnamed(VectorParams.of(4, Distance.COSINE)),
            Map.of(),
            1,
            null,
            1,
            1,
            null,
            null,
            true,
            null,
            null,
            null,
            null);
    var config =
        new CollectionConfig(
            params,
            HnswConfig.DEFAULTS,
            OptimizersConfig.DEFAULTS,
            WalConfig.DEFAULTS,
            null,
            null,
            metadata,
            null);
    return new CreateCollection(
        name,
        new UUID(1, name.hashCode()),
        config,
        Map.of(new ShardId(0), List.of(new PeerId(5))),
        ReplicaState.ACTIVE);
  }

  static Map<String, @Nullable Object> userMetadata() {
    var map = new HashMap<String, @Nullable Object>();
    map.put("whole", 9_007_199_254_740_993L);
    map.put("broken", 8.25);
    map.put("text", "ä\"😀");
    map.put("list", List.of(1L, Map.of("x", true)));
    return map;
  }
}
