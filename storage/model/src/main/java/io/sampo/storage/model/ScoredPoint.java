package io.sampo.storage.model;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A search hit. Fields that were not requested are {@code null}.
 *
 * @param version operation number of the point's last change
 * @param score the client-facing score: a similarity, or a distance for Euclid and Manhattan
 * @param prefetch the results in the query's prefetches, in their order; never sent between peers
 */
public record ScoredPoint(
    PointId id,
    long version,
    float score,
    @Nullable Payload payload,
    @Nullable Map<String, VectorValue> vectors,
    @Nullable ShardKey shardKey,
    @Nullable OrderValue orderValue,
    @Nullable List<PrefetchResult> prefetch) {

  public ScoredPoint(
      PointId id,
      long version,
      float score,
      @Nullable Payload payload,
      @Nullable Map<String, VectorValue> vectors,
      @Nullable ShardKey shardKey,
      @Nullable OrderValue orderValue) {
    this(id, version, score, payload, vectors, shardKey, orderValue, null);
  }

  /**
   * Returns the order of all ranked results. Of equal scores, the id comes first that would be the
   * better score. Adding zero makes -0.0 equal to 0.0.
   */
  public static Comparator<ScoredPoint> bestFirst(boolean largerIsBetter) {
    Comparator<ScoredPoint> ascending =
        (one, other) -> {
          int order = Float.compare(one.score + 0f, other.score + 0f);
          return order != 0 ? order : one.id.compareTo(other.id);
        };
    return largerIsBetter ? ascending.reversed() : ascending;
  }

  /** Returns a hit for a query without scoring, with score 1 and version 0. */
  public static ScoredPoint unscored(PointId id) {
    return new ScoredPoint(id, 0, 1, null, null, null, null);
  }

  /** Converts a record to a hit with score 1 and version 0. */
  public static ScoredPoint unscored(PointRecord point) {
    return new ScoredPoint(
        point.id(), 0, 1, point.payload(), point.vectors(), point.shardKey(), point.orderValue());
  }

  /** Returns a copy without payload and vectors. */
  public ScoredPoint bare() {
    return new ScoredPoint(id, version, score, null, null, shardKey, orderValue, prefetch);
  }

  public ScoredPoint withContent(
      @Nullable Payload content, @Nullable Map<String, VectorValue> values) {
    return new ScoredPoint(id, version, score, content, values, shardKey, orderValue, prefetch);
  }

  /** Converts the hit to a record, dropping score and version. */
  public PointRecord toRecord() {
    return new PointRecord(id, payload, vectors, shardKey, orderValue);
  }

  public ScoredPoint with(float other) {
    return new ScoredPoint(id, version, other, payload, vectors, shardKey, orderValue, prefetch);
  }

  /** Returns a copy labelled with a shard key, which is {@code null} with automatic sharding. */
  public ScoredPoint of(@Nullable ShardKey key) {
    return new ScoredPoint(id, version, score, payload, vectors, key, orderValue, prefetch);
  }

  public ScoredPoint withPrefetch(@Nullable List<PrefetchResult> results) {
    return new ScoredPoint(id, version, score, payload, vectors, shardKey, orderValue, results);
  }
}
