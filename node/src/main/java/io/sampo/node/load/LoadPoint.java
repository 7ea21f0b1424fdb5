package io.sampo.node.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.rows.JsonValues;
import io.sampo.node.rows.Row;
import io.sampo.storage.model.PointId;
import java.util.Map;

/**
 * A row as a point.
 *
 * @param shardKey a JSON null without custom sharding
 * @param json the point as in an upsert, in the types of {@link JsonValues}
 * @param complete false if the row lacks a value for one of the vectors
 */
record LoadPoint(
    Row row, PointId id, JsonNode shardKey, Map<String, Object> json, boolean complete) {}
