package io.sampo.shard.port;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardSnapshotFiles;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BinaryOperator;

/** Opens and deletes shard data. Methods block, and fail with {@code StorageException}. */
public interface EngineFactory {
  /**
   * Marks a shard folder as owned by the collection, and ensures that it holds no data of another
   * collection. Called before the folder is opened or removed.
   */
  default void claim(Path folder, UUID collection) {}

  /**
   * Returns the shard incarnation in which the files of a claimed folder were created. An empty
   * folder is marked with the current one.
   */
  default long incarnation(ReplicaId id, Path folder) {
    return 0;
  }

  /** Marks the valid files of a replica as belonging to the current incarnation, and returns it. */
  default long renew(ReplicaId id, Path folder) {
    return 0;
  }

  /**
   * Returns true if the replica was {@linkplain #remember opened before}, and its files are gone.
   */
  default boolean hasVanished(ReplicaId id, Path folder) {
    return false;
  }

  /** Marks a replica that is about to open as rolled back, if its files lack points that it had. */
  default void checkRollback(ReplicaId id, Path folder) {}

  /** Returns true if a removed replica must leave its files and its WAL. Does not block. */
  default boolean keepsFiles(ReplicaId id) {
    return false;
  }

  /** Records outside the replica's folder that it has files, until {@link #forget} is called. */
  default void remember(ReplicaId id) {}

  default void forget(ReplicaId id) {}

  /** Opens the shard in the directory, or creates it if there is none. */
  ShardEngine open(Path folder, CollectionConfig config);

  /** Reports the vectors that an open engine repairs as an issue of the collection. */
  default void watchRepairs(UUID collection, ShardEngine engine) {}

  /**
   * Notes that a shard stays closed until further notice.
   *
   * @param open opens it, which is needed if damage is found in its files
   */
  default void keepClosed(Path folder, Runnable open) {}

  /** Stores a closed shard's summary, until it is opened or its files are replaced. */
  default void writeSummary(Path folder, byte[] summary) {}

  default Optional<byte[]> readSummary(Path folder) {
    return Optional.empty();
  }

  /** Reads the schema of a closed shard. Returns empty if it cannot. */
  default Optional<ShardSchema> readSchema(Path folder) {
    return Optional.empty();
  }

  /**
   * Does what {@link ShardEngine#freeze} does, without opening the shard. Returns empty if it
   * cannot.
   */
  default Optional<ShardSnapshotFiles> freeze(Path folder, Path into) {
    return Optional.empty();
  }

  /**
   * Replaces the files of the closed shard in {@code folder} with the copy of another shard in
   * {@code frozen}.
   *
   * @param replicaState computes the FSM state to store from this shard's state and the other's
   */
  void adopt(Path folder, Path frozen, BinaryOperator<byte[]> replicaState);

  /**
   * Durably keeps what a repair may need of a replica that cannot be opened, before its removal.
   */
  default void keepDamaged(ReplicaId id, Path folder) {}

  /** Deletes the directory. A later {@link #open} of the same path starts empty. */
  void remove(Path folder);
}
