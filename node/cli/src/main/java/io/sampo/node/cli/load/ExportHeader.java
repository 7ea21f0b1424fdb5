package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.runtime.JsonMappers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The description of a collection that an export stores beside its points.
 *
 * @param vectorColumns by column of a Parquet file, the name of the vector that it holds
 */
public record ExportHeader(CollectionDefinition collection, Map<String, String> vectorColumns) {
  private static final int FORMAT = 1;

  public String toJson() {
    var json =
        JsonMappers.PLAIN.createObjectNode().put("format", FORMAT).put("name", collection.name());
    ObjectNode config = collection.config().deepCopy();
    if (config.path("metadata") instanceof ObjectNode metadata) {
      metadata.remove(IdRecord.NUMBERED_KEY);
    }
    json.set("config", config);
    json.putObject("indexes").setAll(collection.indexes());
    var keys = json.putArray("shard_keys");
    collection
        .shardKeys()
        .forEach((key, shards) -> keys.addObject().put("shards", shards).set("key", key));
    vectorColumns.forEach(json.putObject("vector_columns")::put);
    return json.toString();
  }

  static ExportHeader parse(String text, String file) {
    var json = JsonMappers.treeOrMissing(text);
    if (json.path("format").asInt() != FORMAT || !json.at("/config/params").isObject()) {
      throw CommandFailure.usage(
          file + " describes its collection in an unknown format",
          "Load it with the version of Sampo that exported it.");
    }
    var indexes = new TreeMap<String, JsonNode>();
    json.path("indexes").forEachEntry(indexes::put);
    var keys = new LinkedHashMap<JsonNode, Integer>();
    json.path("shard_keys").forEach(key -> keys.put(key.path("key"), key.path("shards").asInt()));
    var columns = new LinkedHashMap<String, String>();
    json.path("vector_columns").forEachEntry((column, name) -> columns.put(column, name.asText()));
    return new ExportHeader(
        new CollectionDefinition(
            json.path("name").asText(), json.path("config"), indexes, keys, 0, 0, true),
        columns);
  }
}
