package io.sampo.storage.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A hit; a {@code null} member was not asked for.
 *
 * @param version operation number of the point's last change
 * @param score as clients see it: a similarity, or a distance for Euclid and Manhattan
 */
public record ScoredPoint(
    PointId id,
    long version,
    float score,
    @Nullable Payload payload,
    @Nullable Map<String, VectorValue> vectors,
    @Nullable ShardKey shardKey,
    @Nullable OrderValue orderValue) {
  /** A point that nothing compared with anything: such ones have score 1 and version 0. */
  public static ScoredPoint unscored(PointId id) {
    return new ScoredPoint(id, 0, 1, null, null, null, null);
  }

  /** The same, of a point as it was read. */
  public static ScoredPoint unscored(PointRecord point) {
    return new ScoredPoint(
        point.id(), 0, 1, point.payload(), point.vectors(), point.shardKey(), point.orderValue());
  }

  /** The same hit without payload and vectors. */
  public ScoredPoint bare() {
    return new ScoredPoint(id, version, score, null, null, shardKey, orderValue);
  }

  /** The same hit with this payload and these vectors. */
  public ScoredPoint withContent(
      @Nullable Payload content, @Nullable Map<String, VectorValue> values) {
    return new ScoredPoint(id, version, score, content, values, shardKey, orderValue);
  }

  /** The same point without score and version. */
  public PointRecord toRecord() {
    return new PointRecord(id, payload, vectors, shardKey, orderValue);
  }

  /** The same hit with another score. */
  public ScoredPoint with(float other) {
    return new ScoredPoint(id, version, other, payload, vectors, shardKey, orderValue);
  }

  /** The same hit, from a shard of that key, {@code null} with automatic sharding. */
  public ScoredPoint of(@Nullable ShardKey key) {
    return new ScoredPoint(id, version, score, payload, vectors, key, orderValue);
  }
}
