package io.sampo.storage.model;

import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The vectors and payload indexes that a shard has, or must have.
 *
 * @param versions {@link VectorVersions#NONE} in a wanted schema leaves the shard's vectors alone,
 *     because they may be newer than the catalog
 */
public record ShardSchema(
    Map<String, VectorShape> vectors, VectorVersions versions, Map<JsonPath, FieldSchema> indexes) {
  public ShardSchema {
    vectors = Collections.unmodifiableMap(new LinkedHashMap<>(vectors));
    indexes = Collections.unmodifiableMap(new LinkedHashMap<>(indexes));
  }

  public long version() {
    return versions.version();
  }

  /** Returns true if an {@code is_tenant} field separates the shard's points. */
  public boolean hasTenants() {
    return indexes.values().stream()
        .anyMatch(index -> Boolean.TRUE.equals(index.params().isTenant()));
  }

  /** Returns true if a shard with the {@code applied} schema need not change for this one. */
  public boolean isMetBy(ShardSchema applied) {
    return indexes.equals(applied.indexes) && hasVectorsIn(applied);
  }

  private boolean hasVectorsIn(ShardSchema applied) {
    if (version() == 0 || applied.version() > version()) {
      return true;
    }
    return vectors.equals(applied.vectors)
        && (!versions.hasChanges() || versions.equals(applied.versions));
  }
}
