package io.sampo.cluster.data.hosting;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.ShardKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the {@value CollectionInfoFileWriter#KEY_MAPPING} of a collection's folder. Only that file
 * tells the keys of shards that have no record, and that the catalog lacks.
 */
public final class ShardKeyMapping {
  private ShardKeyMapping() {}

  /** Returns the key of the shard in a folder, if the file beside it has one. */
  public static Optional<ShardKey> keyOf(Disk disk, Path shard) {
    return read(disk, shard.resolveSibling("")).entrySet().stream()
        .filter(key -> key.getValue().contains(ShardFolders.shardOf(shard).value()))
        .map(Map.Entry::getKey)
        .findAny();
  }

  /** Returns the shards of each key, or nothing if the file is missing or damaged. */
  private static Map<ShardKey, List<Integer>> read(Disk disk, Path folder) {
    JsonNode entries;
    try {
      entries =
          JsonMappers.PLAIN.readTree(
              disk.read(folder.resolve(CollectionInfoFileWriter.KEY_MAPPING)));
    } catch (IOException _) {
      return Map.of();
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return Map.of();
    }
    var keys = new LinkedHashMap<ShardKey, List<Integer>>();
    for (var entry : entries) {
      var key = entry.path("key");
      keys.put(
          key.isNumber()
              ? new ShardKey.Num(key.bigIntegerValue().longValue())
              : new ShardKey.Name(key.asText()),
          entry.path("shard_ids").valueStream().map(JsonNode::asInt).toList());
    }
    return keys;
  }
}
