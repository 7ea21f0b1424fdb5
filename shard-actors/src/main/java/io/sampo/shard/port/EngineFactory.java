package io.sampo.shard.port;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/** Opens shard data. Methods block, and fail with {@code StorageException}. */
public interface EngineFactory {
  /** Opens the shard in the directory, or creates it if there is none. */
  ShardEngine open(Path folder, CollectionConfig config);

  /** Opens a hosted replica, which may borrow the links of its graphs from the others. */
  default ShardEngine openReplica(ReplicaId id, Path folder, CollectionConfig config) {
    return open(folder, config);
  }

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

  /**
   * Does what {@link ShardEngine#freeze} does, without opening the shard. Returns empty if it
   * cannot.
   */
  default Optional<Path> freeze(Path folder, Path into) {
    return Optional.empty();
  }

  /** Notes that no replica uses a folder any more. */
  default void forget(Path folder) {}
}
