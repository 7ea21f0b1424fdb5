package io.sampo.cluster.data.hosting;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.ShardKey;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads the {@value CollectionInfoFileWriter#KEY_MAPPING} of a collection's folder. Only that file
 * tells the keys of shards that have no record, and that the catalog lacks.
 */
public final class ShardKeyMapping {
  private ShardKeyMapping() {}

  /** Returns the key of the shard in a folder, if the file beside it is intact and has one. */
  public static Optional<ShardKey> keyOf(Disk disk, Path shard) {
    JsonNode entries;
    try {
      entries =
          JsonMappers.treeOrMissing(
              disk.read(shard.resolveSibling(CollectionInfoFileWriter.KEY_MAPPING)));
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return Optional.empty();
    }
    for (var entry : entries) {
      int number = ShardFolders.shardOf(shard).value();
      if (entry.path("shard_ids").valueStream().anyMatch(id -> id.asInt() == number)) {
        var key = entry.path("key");
        return Optional.of(
            key.isNumber()
                ? new ShardKey.Num(key.bigIntegerValue().longValue())
                : new ShardKey.Name(key.asText()));
      }
    }
    return Optional.empty();
  }
}
