package io.sampo.shard.model;

import io.sampo.storage.model.ShardId;
import java.util.UUID;

/** Identifies a shard by collection UUID, so that a recreated collection gets new ids. */
public record ReplicaId(UUID collection, ShardId shard) {
  /** Returns the Pekko persistence id of the replica's WAL. */
  public String persistenceId() {
    return "replica/" + collection + "/" + shard;
  }
}
