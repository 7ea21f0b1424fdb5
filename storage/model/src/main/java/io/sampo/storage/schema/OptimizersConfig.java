package io.sampo.storage.schema;

import org.jspecify.annotations.Nullable;

/**
 * Settings of the background optimizer. A {@code null} field is unset.
 *
 * @param deletedThreshold fraction of deleted rows above which a segment is vacuumed, 0..1
 * @param vacuumMinVectorNumber minimum rows for a segment to be vacuumed
 * @param defaultSegmentNumber target segment count; 0 derives it from the CPU count
 * @param maxSegmentSize KB beyond which segments are not merged
 * @param memmapThreshold deprecated, in KB; only stored and returned
 * @param indexingThreshold KB of vectors above which a graph is built; 0 disables indexing
 * @param maxOptimizationThreads the thread limit
 */
public record OptimizersConfig(
    @Bounds(min = 0, max = 1) @Nullable Double deletedThreshold,
    @Bounds(min = 100) @Nullable Long vacuumMinVectorNumber,
    @Nullable Long defaultSegmentNumber,
    @Bounds(min = 1) @Nullable Long maxSegmentSize,
    @Nullable Long memmapThreshold,
    @Nullable Long indexingThreshold,
    @Nullable Long flushIntervalSec,
    @Nullable OptimizationThreads maxOptimizationThreads,
    @Nullable Boolean preventUnoptimized) {

  /** A number of threads, or {@code "auto"}. */
  public sealed interface OptimizationThreads {
    /** Uses as many threads as the CPU budget allows. */
    record Auto() implements OptimizationThreads {}

    /** Uses at most this many threads; 0 turns optimization off. */
    record Fixed(long threads) implements OptimizationThreads {}
  }

  public static final OptimizersConfig UNSET =
      new OptimizersConfig(null, null, null, null, null, null, null, null, null);

  /** An override that only turns optimization off. */
  public static final OptimizersConfig OFF =
      new OptimizersConfig(
          null, null, null, null, null, null, null, new OptimizationThreads.Fixed(0), null);

  public static final OptimizersConfig DEFAULTS =
      new OptimizersConfig(0.2, 1000L, 0L, null, null, 10_000L, 5L, null, null);

  /** Returns this configuration with unset fields taken from {@code base}. */
  public OptimizersConfig over(OptimizersConfig base) {
    return RecordFields.over(OptimizersConfig.class, this, base);
  }

  /** Returns true if {@code prevent_unoptimized} is on. */
  public boolean hidesUnindexed() {
    return Boolean.TRUE.equals(preventUnoptimized);
  }

  /** Returns false if {@code max_optimization_threads} is 0. */
  public boolean hasThreads() {
    return !new OptimizationThreads.Fixed(0).equals(maxOptimizationThreads);
  }
}
