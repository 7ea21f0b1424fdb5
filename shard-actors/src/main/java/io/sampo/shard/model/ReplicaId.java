package io.sampo.shard.model;

import io.sampo.storage.model.ShardId;
import java.util.UUID;

/**
 * Identifies a shard. A collection that is recreated under the same name gets new ids.
 *
 * @param collection the collection's UUID
 */
public record ReplicaId(UUID collection, ShardId shard) {
  /** Returns the Pekko persistence id of the replica's WAL. */
  public String persistenceId() {
    return "replica/" + collection + "/" + shard;
  }
}
