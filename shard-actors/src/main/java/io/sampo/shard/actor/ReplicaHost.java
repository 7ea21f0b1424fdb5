package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.shard.ShardSnapshotFiles;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What a local replica needs of the {@link LocalReplicaManager}. Thread-safe and non-blocking. */
interface ReplicaHost {
  /** The host of replicas that never close. */
  ReplicaHost NONE = new ReplicaHost() {};

  /** Asks for a closed replica to be opened, because a request waits for it. */
  default void open(ReplicaId id) {}

  /** Reports that the replica has replayed its WAL. */
  default void started(ReplicaId id) {}

  /** Links a closed replica's files into a directory. Responds with empty if it must be opened. */
  default CompletionStage<Optional<ShardSnapshotFiles>> freezeClosed(ReplicaId id, Path into) {
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
