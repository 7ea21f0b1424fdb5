package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** What a local replica needs of the actor that hosts it. Thread-safe and non-blocking. */
public interface ReplicaHost {
  /** Asks for a closed replica to be opened, because a request waits for it. */
  void open(ReplicaId id);

  /** Reports that the replica has replayed its WAL. */
  void started(ReplicaId id);

  /** Links a closed replica's files into a directory. Responds with empty if it must be opened. */
  CompletionStage<Optional<Path>> freezeClosed(ReplicaId id, Path into);
}
