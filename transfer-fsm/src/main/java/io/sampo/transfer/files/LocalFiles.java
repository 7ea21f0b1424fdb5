package io.sampo.transfer.files;

import io.sampo.shard.model.ReplicaId;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** The files of this peer's replicas. Any thread. */
public interface LocalFiles {
  /** Where a replica is kept; empty where this peer is not to have it. */
  Optional<Path> folder(ReplicaId replica);

  /** Whether all agree that this peer's replica has everything. */
  boolean isComplete(ReplicaId replica);

  /**
   * Whether all agree that the replica is filled from another one, and takes no part in writes yet:
   * its files may be replaced.
   */
  boolean isFilled(ReplicaId replica);

  /** How much may be added to them. */
  long freeBytes();

  /** Where frozen files are kept: a folder on the same disk, emptied at every start. */
  Path frozen();

  /**
   * Gives a replica the frozen files of another one in the place of its own; completes when it
   * serves with them.
   *
   * @param wanted asked when the replica is closed: if it says no, nothing is changed
   */
  CompletionStage<Void> adopt(ReplicaId replica, Path frozen, BooleanSupplier wanted);
}
