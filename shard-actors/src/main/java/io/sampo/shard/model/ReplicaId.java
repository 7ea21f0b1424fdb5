package io.sampo.shard.model;

import io.sampo.storage.model.ShardId;
import java.util.Optional;
import java.util.UUID;

/** Identifies a shard by collection UUID, so that a recreated collection gets new ids. */
public record ReplicaId(UUID collection, ShardId shard) {
  /** Returns the Pekko persistence id of the replica's WAL. */
  public String persistenceId() {
    return "replica/" + collection + "/" + shard;
  }

  /** Returns the replica with this persistence id, if it is one of a replica. */
  public static Optional<ReplicaId> ofPersistenceId(String persistenceId) {
    var parts = persistenceId.split("/", -1);
    return parts.length == 3 && parts[0].equals("replica")
        ? Optional.of(
            new ReplicaId(
                UUID.fromString(parts[1]), new ShardId(Integer.parseUnsignedInt(parts[2]))))
        : Optional.empty();
  }
}
