package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.storage.model.ShardKey;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A collection in a snapshot or storage folder.
 *
 * @param keys the ids of each shard key's shards, including those that are stored elsewhere
 * @param shards by id
 */
record FileBackedCollection(
    String name,
    JsonNode config,
    Map<String, JsonNode> indexes,
    Map<ShardKey, List<Integer>> keys,
    Map<Integer, FileBackedShard> shards,
    boolean partial) {
  /**
   * Returns the collection's definition with its point count. Counting reads every shard, so
   * corrupt data is detected before the import starts.
   */
  CollectionDefinition scan() {
    long points = 0;
    for (var shard : shards.entrySet()) {
      for (var ids = new PointIdCursor(new FileBackedPointReader(Map.ofEntries(shard)));
          ids.peek() != null;
          ids.take()) {
        points++;
      }
    }
    var shardCounts = new LinkedHashMap<JsonNode, Integer>();
    keys.forEach((key, ids) -> shardCounts.put(json(key), ids.size()));
    return new CollectionDefinition(name, config, indexes, shardCounts, points, 0, partial);
  }

  SourcePointReader points(JsonNode shardKey) {
    var selected = new TreeMap<>(shards);
    keys.forEach((key, ids) -> {
      if (json(key).equals(shardKey)) {
        selected.keySet().retainAll(ids);
      }
    });
    return new FileBackedPointReader(selected);
  }

  private static JsonNode json(ShardKey key) {
    return switch (key) {
      case ShardKey.Name(var text) -> PointJsonCodec.asParsed(text);
      case ShardKey.Num(var bits) ->
          PointJsonCodec.asParsed(new BigInteger(Long.toUnsignedString(bits)));
    };
  }
}
