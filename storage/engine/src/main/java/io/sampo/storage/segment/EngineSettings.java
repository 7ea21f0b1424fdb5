package io.sampo.storage.segment;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.PageCache;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The resources and limits that a node gives to each shard engine.
 *
 * @param disk the file system
 * @param search executor for parallel search tasks, shared by shards
 * @param searchParallelism maximum number of tasks per search
 * @param flush executor for flushes
 * @param background executor for merges, vacuums and graph builds; its thread count is the CPU
 *     budget of all shards
 * @param helpers executor for the additional threads of a graph build
 * @param buildThreads maximum number of threads per graph build
 * @param vectorChunkBytes size of one memory mapping of a vector file
 * @param sealBytes size of vectors, payloads and rows at which the appendable segment is sealed
 * @param clock wall clock, used only for statistics and to detect idle segments
 * @param mergesPaused returns true while merges should pause to free the CPU; polled often
 * @param memory the node's budget, from which indexes and merges reserve their heap
 * @param cache decides which files stay in the page cache
 * @param ids draws random ids for files
 * @param damage is told of each damaged file that a shard finds; must not block
 */
public record EngineSettings(
    Disk disk,
    Executor search,
    int searchParallelism,
    Executor flush,
    Executor background,
    Executor helpers,
    int buildThreads,
    long vectorChunkBytes,
    long sealBytes,
    InstantSource clock,
    BooleanSupplier mergesPaused,
    MemoryBudget memory,
    PageCache cache,
    Supplier<UUID> ids,
    Consumer<StorageFailure> damage) {
  /**
   * Default size of one memory mapping of a vector file. It balances the number of mappings in
   * large shards against the unused space in small ones.
   */
  public static final long DEFAULT_VECTOR_CHUNK_BYTES = 32L << 20;

  /**
   * Default size at which a segment is sealed, about 40,000 points of 384 dimensions. Segments of
   * this size merge quickly.
   */
  public static final long DEFAULT_SEAL_BYTES = 64L << 20;

  public EngineSettings {
    if (searchParallelism < 1 || buildThreads < 1 || vectorChunkBytes < 1 || sealBytes < 1) {
      throw new IllegalArgumentException("engine sizes must be positive");
    }
  }
}
