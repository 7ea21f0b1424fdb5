package io.sampo.storage.optimizer;

import static java.util.Objects.requireNonNullElse;

import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;

/**
 * The thresholds of the merge policy.
 *
 * @param enabled false if optimization is turned off
 * @param deadShare fraction of deleted rows or bytes above which a segment is vacuumed
 * @param vacuumRows minimum rows for a vacuum, unless the deleted rows take megabytes
 * @param targetSegments segment count above which segments are merged
 * @param maxSegmentBytes maximum size of a merged segment
 * @param maxSegmentRows maximum rows of a merged segment, so that its graph build fits in memory
 * @param indexingBytes unindexed vector bytes at which a graph is built; 0 disables indexing
 */
public record MergeThresholds(
    boolean enabled,
    double deadShare,
    long vacuumRows,
    int targetSegments,
    long maxSegmentBytes,
    long maxSegmentRows,
    long indexingBytes) {
  private static final int KILO = 1024;

  /** Default maximum segment size per processor, in KB. */
  private static final long SIZE_PER_THREAD = 256_000;

  private static final int MAX_THREADS = 16;

  /**
   * The default maximum segment size with few processors, in KB. A search of one graph costs about
   * half as much as a search of its two halves.
   */
  private static final long LARGE_SIZE = 2_048_000;

  /** A row counts as at least this size, because its links outweigh a short vector in a build. */
  private static final long MIN_ROW_BYTES = 1024;

  /**
   * Derives the thresholds from the optimizer settings.
   *
   * @param processors the CPU count, which scales the default segment count and size
   * @param heapBytes the heap limit, which stands for the machine's memory: a graph build reads its
   *     segment and its links at random, so it hardly advances unless they fit in the page cache
   */
  public static MergeThresholds of(
      OptimizersConfig config, int processors, long heapBytes, long maxSegmentRows) {
    var filled = config.over(OptimizersConfig.DEFAULTS);
    var target = requireNonNullElse(filled.defaultSegmentNumber(), 0L);
    long preferredSize = Math.max(LARGE_SIZE, Math.min(processors, MAX_THREADS) * SIZE_PER_THREAD);
    long maxBytes =
        bytes(
            requireNonNullElse(filled.maxSegmentSize(), Math.min(preferredSize, heapBytes / KILO)));
    return new MergeThresholds(
        !(filled.maxOptimizationThreads() instanceof OptimizationThreads.Fixed(var threads))
            || threads > 0,
        filled.deletedThreshold() == null ? 1 : filled.deletedThreshold(),
        requireNonNullElse(filled.vacuumMinVectorNumber(), 0L),
        target == 0 ? Math.clamp(processors / 2, 2, 8) : (int) Math.min(target, Integer.MAX_VALUE),
        maxBytes,
        Math.min(maxSegmentRows, Math.max(maxBytes, heapBytes) / MIN_ROW_BYTES),
        bytes(requireNonNullElse(filled.indexingThreshold(), 0L)));
  }

  /** Returns true if a merge may produce a segment of this size. */
  boolean allows(long bytes, long rows) {
    return bytes < maxSegmentBytes && rows <= maxSegmentRows;
  }

  private static long bytes(long kilobytes) {
    return kilobytes > Long.MAX_VALUE / KILO ? Long.MAX_VALUE : kilobytes * KILO;
  }
}
