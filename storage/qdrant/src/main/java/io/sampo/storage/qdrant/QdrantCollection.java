package io.sampo.storage.qdrant;

import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A collection in Qdrant's files.
 *
 * @param name empty for a single collection or shard, whose files do not hold the name
 * @param config JSON in the shape of {@code config} in collection info
 * @param indexes the JSON {@code field_schema} of each payload index, by field
 * @param shardKeys the ids of each key's shards, in the order of creation
 * @param shards the shards that have a complete replica here
 * @param missingShards the ids of the others, whose data is on other peers
 */
public record QdrantCollection(
    String name,
    Map<String, @Nullable Object> config,
    Map<String, Object> indexes,
    Map<ShardKey, List<Integer>> shardKeys,
    List<QdrantShard> shards,
    List<Integer> missingShards) {}
