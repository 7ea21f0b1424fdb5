package io.sampo.storage.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A point in a retrieve or scroll response. Fields that were not requested are {@code null}. */
public record PointRecord(
    PointId id,
    @Nullable Payload payload,
    @Nullable Map<String, VectorValue> vectors,
    @Nullable ShardKey shardKey,
    @Nullable OrderValue orderValue) {
  /** Returns a copy labelled with a shard key. */
  public PointRecord of(ShardKey key) {
    return new PointRecord(id, payload, vectors, key, orderValue);
  }
}
