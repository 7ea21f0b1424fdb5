package io.sampo.shard.port;

import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.BinaryOperator;

/** Opens and deletes shard data. Methods block, and fail with {@code StorageException}. */
public interface EngineFactory {
  /**
   * Marks a shard folder as owned by the collection, and ensures that it holds no data of another
   * collection. Called before the folder is opened or removed.
   */
  default void claim(Path folder, UUID collection) {}

  /** Opens the shard in the directory, or creates it if there is none. */
  ShardEngine open(Path folder, CollectionConfig config);

  /**
   * Replaces the files of the closed shard in {@code folder} with the copy of another shard in
   * {@code frozen}.
   *
   * @param replicaState computes the FSM state to store from this shard's state and the other's
   */
  void adopt(Path folder, Path frozen, BinaryOperator<byte[]> replicaState);

  /** Deletes the directory. A later {@link #open} of the same path starts empty. */
  void remove(Path folder);
}
