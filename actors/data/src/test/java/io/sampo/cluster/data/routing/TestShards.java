package io.sampo.cluster.data.routing;

import io.sampo.cluster.data.hosting.TemporaryShardEngineFactory;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.UUID;

/** Opens real shards with a two-dimensional vector, whose reads run on the caller's thread. */
public final class TestShards {
  private static final CollectionConfig CONFIG =
      new CollectionConfig(
          new CollectionParams(
              VectorsConfig.unnamed(VectorParams.of(2, Distance.EUCLID)),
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
              null),
          HnswConfig.DEFAULTS,
          OptimizersConfig.DEFAULTS,
          WalConfig.DEFAULTS,
          null,
          null,
          null,
          null);

  private TestShards() {}

  public static ShardEngine open(Path folder) {
    var factory =
        new TemporaryShardEngineFactory(
            Runnable::run,
            InstantSource.system(),
            MemoryBudget.unlimited(),
            UUID::randomUUID,
            (_, _) -> {});
    return factory.open(folder, CONFIG);
  }
}
