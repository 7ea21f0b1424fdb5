package io.sampo.cluster.data.hosting;

import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.engine.SegmentedShard;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.VectorRepair;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Opens temporary shard copies, such as extracted snapshots. A copy is read only once, so no
 * optimizer runs on it.
 */
public record TemporaryShardEngineFactory(
    Executor reads,
    InstantSource clock,
    MemoryBudget memory,
    Supplier<UUID> ids,
    BiConsumer<UUID, VectorRepair> repairs)
    implements EngineFactory {
  @Override
  public ShardEngine open(Path folder, CollectionConfig config) {
    return SegmentedShard.open(
        folder,
        config,
        new EngineSettings(
            LocalDisk.INSTANCE,
            reads,
            1,
            Runnable::run,
            _ -> {},
            Runnable::run,
            1,
            EngineSettings.DEFAULT_VECTOR_CHUNK_BYTES,
            EngineSettings.DEFAULT_SEAL_BYTES,
            clock,
            () -> false,
            memory,
            PageCache.unlimited(_ -> {}),
            ids,
            _ -> {}));
  }

  @Override
  public void watchRepairs(UUID collection, ShardEngine engine) {
    engine.onRepair(repair -> repairs.accept(collection, repair));
  }
}
