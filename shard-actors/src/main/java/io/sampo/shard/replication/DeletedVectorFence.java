package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.SchemaSource;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps points that are copied between replicas from filling a vector with the values of a deleted
 * one of the same name. Their source must have applied the last deletion before they are read, and
 * no other may happen until they are merged.
 */
final class DeletedVectorFence {
  private final SchemaSource schemas;
  private final ReplicaId id;
  private final long lastDrop;

  DeletedVectorFence(SchemaSource schemas, ReplicaId id) {
    this.schemas = schemas;
    this.id = id;
    this.lastDrop = schemas.lastDrop(id.collection());
  }

  /** Completes when the points of that peer's replica may be read. */
  CompletionStage<?> awaitSource(ReplicaClient client, PeerId source, Duration limit) {
    return lastDrop == 0
        ? CompletableFuture.completedFuture(null)
        : client.fence(source, id, lastDrop, limit);
  }

  /** Returns the terms on which the points may be merged. */
  WriteTerms terms() {
    return WriteTerms.when(() -> schemas.lastDrop(id.collection()) == lastDrop);
  }
}
