package io.sampo.storage.shard;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The disk and memory usage of one component of a shard.
 *
 * @param name the vector or payload field; empty for the other kinds
 */
public record ShardComponentMemoryUsage(Kind kind, String name, Usage usage) {
  /** The components of Qdrant's memory report. */
  public enum Kind {
    VECTORS,
    VECTOR_INDEX,
    QUANTIZED_VECTORS,
    SPARSE_VECTORS,
    SPARSE_INDEX,
    PAYLOAD,
    PAYLOAD_INDEX,
    ID_TRACKER
  }

  /**
   * Sizes on disk and in memory.
   *
   * @param ramBytes memory that no file backs, which the OS cannot evict
   * @param cachedBytes the part of the files that is in the page cache
   * @param expectedCacheBytes the part of the files that is configured to be in memory
   */
  public record Usage(long diskBytes, long ramBytes, long cachedBytes, long expectedCacheBytes) {
    public static final Usage NONE = new Usage(0, 0, 0, 0);

    public Usage plus(Usage other) {
      return new Usage(
          diskBytes + other.diskBytes,
          ramBytes + other.ramBytes,
          cachedBytes + other.cachedBytes,
          expectedCacheBytes + other.expectedCacheBytes);
    }
  }

  /** Sums the usage of components with the same kind and name. Sorts by kind and name. */
  public static List<ShardComponentMemoryUsage> sum(Stream<ShardComponentMemoryUsage> parts) {
    var sums =
        new TreeMap<ShardComponentMemoryUsage, Usage>(
            Comparator.comparing(ShardComponentMemoryUsage::kind)
                .thenComparing(ShardComponentMemoryUsage::name));
    parts.forEach(part -> sums.merge(part, part.usage, Usage::plus));
    return sums.entrySet().stream()
        .map(sum ->
            new ShardComponentMemoryUsage(sum.getKey().kind, sum.getKey().name, sum.getValue()))
        .toList();
  }
}
