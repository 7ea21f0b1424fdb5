package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.Row;
import io.sampo.node.cli.rows.RowVector;
import io.sampo.storage.model.PointId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A row as a point. Its values have the types of {@link JsonValues}.
 *
 * @param shardKey a JSON null without custom sharding, or if the token implies the key
 * @param vectors by name, each a {@link RowVector} or a document
 * @param texts the row's values for the source keys of text vectors, including those that it sets
 *     to null
 */
record LoadPoint(
    Row row,
    PointId id,
    JsonNode shardKey,
    Map<String, Object> vectors,
    Map<String, @Nullable Object> payload,
    Map<PayloadKey, @Nullable Object> texts) {
  /** Returns the point as in an upsert. */
  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", id);
    json.put("vector", vectors.size() == 1 ? vectors.getOrDefault("", vectors) : vectors);
    json.put("payload", payload);
    return json;
  }
}
