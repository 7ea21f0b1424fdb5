package io.sampo.transfer.files;

import io.sampo.shard.model.ReplicaId;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Access to the files of the local replicas. Thread-safe. */
public interface LocalReplicaFileStore {
  /** Returns the directory of a replica, or empty if the replica is not assigned to this peer. */
  Optional<Path> folder(ReplicaId replica);

  /** Returns true if the catalog lists the local replica as in sync. */
  boolean isComplete(ReplicaId replica);

  /**
   * Returns true if the replica is the target of a transfer and receives no writes yet, so its
   * files may be replaced.
   */
  boolean isTransferTarget(ReplicaId replica);

  /** Returns the disk space that is available for replica files. */
  long freeBytes();

  /**
   * Returns the directory for point-in-time copies of replica files that other peers download. It
   * is on the replicas' file system and is emptied at startup.
   */
  Path frozen();

  /**
   * Replaces a replica's files with those in the directory {@code frozen}, and reopens it.
   *
   * @param wanted checked once the replica is closed; if it returns false, nothing is changed
   */
  CompletionStage<Void> adopt(ReplicaId replica, Path frozen, BooleanSupplier wanted);
}
