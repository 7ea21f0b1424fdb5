package io.sampo.storage.segment;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * What a shard engine is given by the node that hosts it.
 *
 * @param disk where the files are
 * @param search runs parts of searches; several shards share it
 * @param searchParallelism parts into which one search is cut at most
 * @param flush forces files to the disk
 * @param background merges, vacuums and builds graphs; its number of threads is the CPU budget of
 *     all shards
 * @param helpers runs the further threads of a graph's build
 * @param buildThreads how many one graph is built with at most
 * @param vectorChunkBytes how much of a vector file one mapping shows
 * @param sealBytes bytes of vectors, payloads and rows at which the appendable segment is closed
 *     and a new one begun
 * @param clock the time of day, for figures alone
 * @param holdsRewrites whether rewrites are to leave the processors to others for now; asked often
 * @param memory the node's budget, from which indexes and merges reserve their heap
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
    BooleanSupplier holdsRewrites,
    MemoryBudget memory) {

  /** Few mappings for large shards, and no more than a few pages too many for small ones. */
  public static final long DEFAULT_VECTOR_CHUNK_BYTES = 32L << 20;

  /** Some 40,000 points of 384 dimensions: merged from time to time, never held up for long. */
  public static final long DEFAULT_SEAL_BYTES = 64L << 20;

  public EngineSettings {
    if (searchParallelism < 1 || buildThreads < 1 || vectorChunkBytes < 1 || sealBytes < 1) {
      throw new IllegalArgumentException("sizes of an engine are positive");
    }
  }

  /** Without a memory limit. */
  public EngineSettings(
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
      BooleanSupplier holdsRewrites) {
    this(
        disk,
        search,
        searchParallelism,
        flush,
        background,
        helpers,
        buildThreads,
        vectorChunkBytes,
        sealBytes,
        clock,
        holdsRewrites,
        MemoryBudget.unlimited());
  }

  /** The same settings with that budget. */
  public EngineSettings within(MemoryBudget budget) {
    return new EngineSettings(
        disk,
        search,
        searchParallelism,
        flush,
        background,
        helpers,
        buildThreads,
        vectorChunkBytes,
        sealBytes,
        clock,
        holdsRewrites,
        budget);
  }

  /** Default sizes on the local disk. */
  public static EngineSettings of(
      Executor search,
      int searchParallelism,
      Executor flush,
      Executor background,
      Executor helpers,
      int buildThreads,
      InstantSource clock,
      BooleanSupplier holdsRewrites) {
    return new EngineSettings(
        LocalDisk.INSTANCE,
        search,
        searchParallelism,
        flush,
        background,
        helpers,
        buildThreads,
        DEFAULT_VECTOR_CHUNK_BYTES,
        DEFAULT_SEAL_BYTES,
        clock,
        holdsRewrites);
  }
}
