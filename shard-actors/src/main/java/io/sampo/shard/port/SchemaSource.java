package io.sampo.shard.port;

import io.sampo.storage.model.ShardSchema;
import java.util.Optional;
import java.util.UUID;

/** Provides the schemas of the catalog. Cheap and thread-safe. */
public interface SchemaSource {
  /** Returns the schema that a collection's replicas must have, or empty if it is deleted. */
  Optional<ShardSchema> of(UUID collection);

  /** Returns the version at which the collection last deleted a vector, or 0. */
  default long lastDrop(UUID collection) {
    return of(collection).map(schema -> schema.versions().lastDrop()).orElse(0L);
  }
}
