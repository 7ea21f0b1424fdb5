package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Builds catalog entries of collections with shard keys, as the coordinator does. */
public final class ShardKeyFixtures {
  public static final ShardKey A = new ShardKey.Name("a");
  public static final ShardKey SEVEN = new ShardKey.Num(7);

  private ShardKeyFixtures() {}

  /**
   * Returns a command that creates a collection with two shards per key and one replica per shard.
   *
   * @param method the sharding method
   */
  public static CatalogCommand.CreateCollection collection(String name, ShardingMethod method) {
    var params =
        new CollectionParams(
            VectorsConfig.unnamed(VectorParams.of(4, Distance.COSINE)),
            Map.of(),
            2,
            method,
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
            null,
            null);
    return new CatalogCommand.CreateCollection(
        name, new UUID(1, name.hashCode()), config, Map.of(), ReplicaState.INITIALIZING);
  }

  /** Returns a command that creates a shard key. {@code placement} lists each shard's peer ids. */
  public static CatalogCommand.CreateShardKey key(
      ShardKey key, ReplicaState initial, List<List<Integer>> placement) {
    return new CatalogCommand.CreateShardKey(
        "c",
        key,
        placement.stream()
            .map(peers -> peers.stream().map(peer -> new PeerId(peer)).toList())
            .toList(),
        initial);
  }

  /** Returns collection {@code c} after applying the commands, which must all succeed. */
  public static CollectionEntry after(ShardingMethod method, List<CatalogCommand> commands) {
    var state = evolve(CatalogState.EMPTY, collection("c", method));
    for (var command : commands) {
      state = evolve(state, command);
    }
    return state.resolve("c").orElseThrow();
  }

  public static ShardKeyList list(List<ShardKeyEntry> keys) {
    return ShardKeyList.copyOf(keys);
  }

  /** Returns a command that creates key {@code number}, with one shard on peers 1 and 2. */
  public static CatalogCommand.CreateShardKey tenant(int number, ReplicaState initial) {
    return key(new ShardKey.Num(number), initial, List.of(List.of(1, 2)));
  }

  /** Returns a catalog whose collection {@code c} has that many Active tenants, numbered from 1. */
  public static CatalogState withTenants(int tenants) {
    var state = evolve(CatalogState.EMPTY, collection("c", ShardingMethod.CUSTOM));
    for (int number = 1; number <= tenants; number++) {
      state = evolve(state, tenant(number, ReplicaState.ACTIVE));
    }
    return state;
  }

  public static CatalogState evolve(CatalogState state, CatalogCommand command) {
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    decision
        .rejection()
        .ifPresent(rejection -> {
          throw new IllegalArgumentException(command + ": " + rejection.text());
        });
    var now = state;
    for (var event : decision.events()) {
      now = CatalogStateMachine.evolve(now, event);
    }
    return now;
  }
}
