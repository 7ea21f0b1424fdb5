package io.sampo.cluster.data.salvage;

import io.sampo.shard.model.ReplicaId;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Keeps and replaces this peer's copies of a shard for a salvage. Thread-safe; methods block. */
public interface SalvageFiles {
  /**
   * Returns true if the replica's files are from another moment than the catalog, or nothing shows
   * that they are its own.
   */
  boolean isOutdated(ReplicaId id);

  /** Returns the folder of the fullest copy that a repair has replaced in this incarnation. */
  Optional<Path> findReplaced(ReplicaId id);

  /** Has {@code copier} fill a scratch folder, and returns its place in {@code salvaged/}. */
  Path keep(ReplicaId id, Consumer<Path> copier);

  /**
   * Replaces the files of a replica that is held, and lets it serve with them.
   *
   * @param logged the WAL position that the new files stand for
   */
  void install(ReplicaId id, Path built, long logged, boolean hasLoss);

  /** Tells the cluster now of a loss that was installed, if the replica is open. */
  void announceLoss(ReplicaId id);
}
