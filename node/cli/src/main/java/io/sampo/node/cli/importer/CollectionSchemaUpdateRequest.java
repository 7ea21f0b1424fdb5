package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import java.util.ArrayList;
import java.util.List;

/**
 * A difference between a collection's source and target definitions, and the REST request that
 * updates the target to match.
 *
 * @param path relative to the collection
 */
public record CollectionSchemaUpdateRequest(
    String description, String method, String path, JsonNode body) {
  /** Returns the changes that the target needs, in the order in which to apply them. */
  public static List<CollectionSchemaUpdateRequest> between(
      CollectionDefinition wanted, CollectionDefinition target) {
    var changes = new ArrayList<CollectionSchemaUpdateRequest>();
    var settings = CollectionConfigRequestBuilder.update(wanted, target);
    if (!settings.isEmpty()) {
      changes.add(
          new CollectionSchemaUpdateRequest(
              "the target lacks the settings " + settings, "PATCH", "", settings));
    }
    wanted
        .shardKeys()
        .forEach((key, shards) -> {
          if (!target.shardKeys().containsKey(key)) {
            changes.add(
                new CollectionSchemaUpdateRequest(
                    "shard key " + key + " is missing",
                    "PUT",
                    "/shards",
                    PointJsonCodec.object().put("shards_number", shards).set("shard_key", key)));
          }
        });
    wanted
        .indexes()
        .forEach((field, schema) -> {
          var present = target.indexes().get(field);
          if (present == null || !CollectionConfigRequestBuilder.includes(present, schema)) {
            changes.add(
                new CollectionSchemaUpdateRequest(
                    "the index on '" + field + "' " + (present == null ? "is missing" : "differs"),
                    "PUT",
                    "/index?wait=true",
                    PointJsonCodec.object().put("field_name", field).set("field_schema", schema)));
          }
        });
    if (!wanted.partial()) {
      target.shardKeys().keySet().stream()
          .filter(key -> !wanted.shardKeys().containsKey(key))
          .map(CollectionSchemaUpdateRequest::dropShardKey)
          .forEach(changes::add);
      target.indexes().keySet().stream()
          .filter(field -> !wanted.indexes().containsKey(field))
          .map(CollectionSchemaUpdateRequest::dropIndex)
          .forEach(changes::add);
    }
    return changes;
  }

  private static CollectionSchemaUpdateRequest dropShardKey(JsonNode key) {
    return new CollectionSchemaUpdateRequest(
        "shard key " + key + " is only on the target",
        "POST",
        "/shards/delete",
        PointJsonCodec.object().set("shard_key", key));
  }

  private static CollectionSchemaUpdateRequest dropIndex(String field) {
    return new CollectionSchemaUpdateRequest(
        "the index on '" + field + "' is only on the target",
        "DELETE",
        "/index/" + RestClient.segment(field) + "?wait=true",
        MissingNode.getInstance());
  }
}
