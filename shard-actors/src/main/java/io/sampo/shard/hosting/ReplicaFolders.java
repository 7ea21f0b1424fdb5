package io.sampo.shard.hosting;

import io.sampo.shard.actor.LocalReplicaAssignment;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;

/**
 * Decides which files a replica may open, and what becomes of them afterwards. Thread-safe. Unless
 * stated otherwise, methods block and fail with {@code StorageException}.
 */
public interface ReplicaFolders {
  /**
   * Ensures that a replica's folder holds its own files or none, before each opening. Marks it in
   * the {@link ReplicaRegistry} if they must not serve, and throws if they have vanished.
   *
   * @return the shard incarnation of its files
   */
  long claim(LocalReplicaAssignment replica);

  /** Notes that a replica has files, so that it never starts empty if they vanish. */
  void opened(LocalReplicaAssignment replica);

  /**
   * Replaces the files of a closed replica with the copy of another shard in {@code frozen}.
   *
   * @param replicaState computes the FSM state to store from this shard's state and the other's
   * @return the shard incarnation of its files
   */
  long adopt(LocalReplicaAssignment replica, Path frozen, BinaryOperator<byte[]> replicaState);

  /** Completes with true if a replica that cannot be opened may start empty. Does not block. */
  CompletionStage<Boolean> isReplaceable(LocalReplicaAssignment replica);

  /** Takes back a closed replica's folder, and returns true if its files and its WAL are gone. */
  boolean release(LocalReplicaAssignment replica);
}
