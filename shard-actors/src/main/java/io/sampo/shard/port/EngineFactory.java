package io.sampo.shard.port;

import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.BinaryOperator;

/** Opens and removes the data of shards; blocks, and fails with a {@code StorageException}. */
public interface EngineFactory {
  /**
   * Makes sure that the folder holds no data of another collection. Called before a replica's
   * folder is opened or removed.
   */
  default void claim(Path folder, UUID collection) {}

  /** Opens the shard in that folder, or makes a new one where there is none. */
  ShardEngine open(Path folder, CollectionConfig config);

  /**
   * Gives the closed shard in that folder the frozen files of another one in the place of its own;
   * the next {@link #open} finds them.
   *
   * @param replicaState what is to be kept, from what the shard keeps and what the other one kept
   */
  void adopt(Path folder, Path frozen, BinaryOperator<byte[]> replicaState);

  /** Removes the folder with all in it, at once for a later {@link #open} of the same folder. */
  void remove(Path folder);
}
