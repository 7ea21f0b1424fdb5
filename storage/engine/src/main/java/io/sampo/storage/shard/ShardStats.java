package io.sampo.storage.shard;

import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Statistics of a shard for telemetry and metrics. Point counts come from one view; file sizes and
 * totals may be slightly newer.
 *
 * @param runningOptimizations running merges, 0 or 1; merges of tombstones count here and in the
 *     totals
 * @param segments the point segments, oldest first, excluding tombstone segments
 * @param optimizer details of running, queued and finished merges
 */
public record ShardStats(
    int runningOptimizations,
    Optimizations optimizations,
    List<SegmentStats> segments,
    Usage usage,
    OptimizerReport optimizer,
    Tombstones tombstones) {

  public static final ShardStats EMPTY =
      new ShardStats(0, Optimizations.NONE, List.of(), Usage.NONE);

  public ShardStats {
    segments = List.copyOf(segments);
  }

  public ShardStats(
      int runningOptimizations,
      Optimizations optimizations,
      List<SegmentStats> segments,
      Usage usage) {
    this(
        runningOptimizations,
        optimizations,
        segments,
        usage,
        OptimizerReport.EMPTY,
        Tombstones.NONE);
  }

  /**
   * The stamps of deleted points.
   *
   * @param count those that are not purged
   * @param diskBytes size of their segments, including purged rows that are not yet vacuumed
   */
  public record Tombstones(long count, long diskBytes) {
    public static final Tombstones NONE = new Tombstones(0, 0);
  }

  /**
   * Totals of the successful merges since the shard was opened.
   *
   * @param points points written, counted again for each merge
   * @param total their combined duration
   * @param last end time of the latest merge, or {@code null}
   */
  public record Optimizations(long count, long points, Duration total, @Nullable Instant last) {
    public static final Optimizations NONE = new Optimizations(0, 0, Duration.ZERO, null);

    Optimizations after(Optimizations earlier) {
      return count == 0
          ? earlier
          : new Optimizations(
              count + earlier.count, points + earlier.points, total.plus(earlier.total), last);
    }

    public Optimizations and(long points, Duration took, Instant ended) {
      return new Optimizations(count + 1, this.points + points, total.plus(took), ended);
    }
  }

  /**
   * Statistics of one segment.
   *
   * @param appendable true unless the segment is sealed
   * @param points live points
   * @param deletedPoints deleted or superseded rows that are not yet vacuumed
   * @param deferredPoints the live points that are hidden until they are indexed
   * @param deletedDeferredPoints the deleted rows among the hidden ones
   * @param vectors per vector name ("" for the unnamed one), including names without vectors here
   * @param payloadBytes size of the payload file, including record headers, per-field stamps and
   *     deleted rows
   * @param diskBytes size of all files, excluding preallocated space
   * @param fieldIndexes the payload indexes by field
   */
  public record SegmentStats(
      int number,
      boolean appendable,
      long points,
      long deletedPoints,
      long deferredPoints,
      long deletedDeferredPoints,
      Map<String, VectorStats> vectors,
      long payloadBytes,
      long diskBytes,
      Map<JsonPath, FieldIndexStats> fieldIndexes) {
    public SegmentStats {
      vectors = Map.copyOf(vectors);
      fieldIndexes = Map.copyOf(fieldIndexes);
    }
  }

  /**
   * Statistics of one named vector in a segment.
   *
   * @param size the dimension, or 0 for sparse vectors
   * @param stored live points that have the vector
   * @param deleted deleted or superseded rows that had it
   * @param bytes size of the live vectors
   * @param graph the graph index, or {@code null}
   * @param isLeftOut true if {@code indexed_only} searches skip these vectors
   */
  public record VectorStats(
      int size,
      Distance distance,
      long stored,
      long deleted,
      long bytes,
      @Nullable GraphStats graph,
      boolean isLeftOut) {

    public VectorStats(int size, Distance distance, long stored, long deleted, long bytes) {
      this(size, distance, stored, deleted, bytes, null, false);
    }

    /** Returns a copy with the given graph index. */
    public VectorStats in(GraphStats other) {
      return new VectorStats(size, distance, stored, deleted, bytes, other, false);
    }

    /** Returns a copy marked as skipped by {@code indexed_only} searches. */
    public VectorStats leftOut() {
      return new VectorStats(size, distance, stored, deleted, bytes, null, true);
    }

    public boolean isSparse() {
      return size == 0;
    }

    /** Returns the number of indexed vectors. Sparse vectors always count as indexed. */
    public long indexed() {
      if (isSparse()) {
        return stored;
      }
      return graph == null ? 0 : graph.vectors();
    }
  }

  /**
   * Statistics of a graph index.
   *
   * @param vectors live vectors in the graph
   * @param m links per inserted vector
   * @param efConstruct candidate list size during the build
   */
  public record GraphStats(long vectors, int m, int efConstruct) {}

  /**
   * Statistics of a payload index in one segment. {@code points} is the number of points that have
   * an indexed value.
   */
  public record FieldIndexStats(FieldSchema schema, long points) {}

  /**
   * Bytes that the shard has read and written since it was opened, for any purpose including WAL
   * replay and merges. Checksum verification and mapping are not counted. Vectors count as read if
   * they go into a response or are copied, and as {@link Counter#CPU} if they are scored. Written
   * vectors include zero padding for missing ones, and payloads include those of tombstones.
   */
  public record Usage(Map<Counter, Long> bytes) {
    public static final Usage NONE = from(_ -> 0);

    public static Usage from(ToLongFunction<Counter> totals) {
      return new Usage(
          Stream.of(Counter.values())
              .collect(Collectors.toUnmodifiableMap(counter -> counter, totals::applyAsLong)));
    }

    public long of(Counter counter) {
      return bytes.getOrDefault(counter, 0L);
    }
  }

  /** Returns these statistics with the totals of the shard's earlier openings added. */
  public ShardStats after(ShardStats earlier) {
    return new ShardStats(
        runningOptimizations,
        optimizations.after(earlier.optimizations),
        segments,
        Usage.from(counter -> usage.of(counter) + earlier.usage.of(counter)),
        optimizer,
        tombstones);
  }

  /** Returns only the totals. */
  public ShardStats totals() {
    return new ShardStats(0, optimizations, List.of(), usage);
  }

  /** Returns the number of live points. */
  public long points() {
    return segments.stream().mapToLong(SegmentStats::points).sum();
  }

  /** Returns the number of live vectors, summed over all names. */
  public long vectors() {
    return vectorsByName().values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the number of live vectors per name. */
  public SortedMap<String, Long> vectorsByName() {
    return byName(VectorStats::stored);
  }

  /** Returns, per name, the number of vectors that {@code indexed_only} searches skip. */
  public SortedMap<String, Long> leftOutByName() {
    return byName(vector -> vector.isLeftOut() ? vector.stored() : 0);
  }

  private SortedMap<String, Long> byName(ToLongFunction<VectorStats> count) {
    var byName = new TreeMap<String, Long>();
    for (var segment : segments) {
      segment
          .vectors()
          .forEach((name, vector) -> byName.merge(name, count.applyAsLong(vector), Long::sum));
    }
    return Collections.unmodifiableSortedMap(byName);
  }

  /** Returns the size of all live vectors. */
  public long vectorBytes() {
    return segments.stream()
        .flatMap(segment -> segment.vectors().values().stream())
        .mapToLong(VectorStats::bytes)
        .sum();
  }

  /** Returns the size of all segments, including those of tombstones. */
  public long diskBytes() {
    return segments.stream().mapToLong(SegmentStats::diskBytes).sum() + tombstones.diskBytes();
  }

  /** Returns the total size of the payload files. */
  public long payloadBytes() {
    return segments.stream().mapToLong(SegmentStats::payloadBytes).sum();
  }
}
