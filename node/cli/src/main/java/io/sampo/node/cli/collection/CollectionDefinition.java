package io.sampo.node.cli.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.CollectionReplicaPlacement;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.vector.DenseVectorEncoding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The settings, indexes and shard keys of a collection. Settings are kept as raw JSON, so that
 * those of other server versions are copied unchanged.
 *
 * @param config as in the response to {@code GET /collections/NAME}
 * @param indexes the schema of each indexed field, in the format of a create-index request
 * @param shardKeys the number of shards of each key
 * @param points the approximate point count
 * @param deferredPoints the number of points that are stored, but hidden from reads until they are
 *     indexed
 * @param partial true if the source has only some shards; data that exists only on the target is
 *     then kept
 */
public record CollectionDefinition(
    String name,
    JsonNode config,
    Map<String, JsonNode> indexes,
    Map<JsonNode, Integer> shardKeys,
    long points,
    long deferredPoints,
    boolean partial) {

  /** Reads a collection's definition from a server. */
  public static CollectionDefinition read(RestClient client, String collection) {
    return read(client, collection, false);
  }

  /**
   * Reads as much of a definition as the client may see, which suffices to read and write points. A
   * token for points or for a tenant may not see the shards. It gets the shard keys that it covers,
   * each with the collection's default number of shards.
   */
  public static CollectionDefinition readVisible(RestClient client, String collection) {
    try {
      return read(client, collection, false);
    } catch (AdminException e) {
      e.throwUnless(AdminException.Kind.DENIED);
      return read(client, collection, true);
    }
  }

  private static CollectionDefinition read(RestClient client, String collection, boolean partial) {
    var path = RestClient.collectionPath(collection);
    var info = client.get(path);
    var config = info.path("config");
    if (!config.path("params").isObject()) {
      throw new AdminException(
          AdminException.Kind.BAD_RESPONSE, "Collection '" + collection + "' has no settings");
    }
    var shardKeys = new LinkedHashMap<JsonNode, Integer>();
    if (hasCustomSharding(config) && partial) {
      int shards = config.at("/params/shard_number").asInt();
      client.get(path + "/shards").findValues("key").forEach(key -> shardKeys.put(key, shards));
    } else if (hasCustomSharding(config)) {
      var layout = CollectionReplicaPlacement.read(client, collection);
      layout.shardKeys().forEach(key -> shardKeys.put(key, layout.shardsOf(key)));
    }
    var indexes = new TreeMap<String, JsonNode>();
    info.path("payload_schema")
        .forEachEntry((field, index) ->
            indexes.put(field, index.path(index.hasNonNull("params") ? "params" : "data_type")));
    return new CollectionDefinition(
        collection,
        config,
        indexes,
        shardKeys,
        info.path("points_count").asLong(),
        info.at("/update_queue/deferred_points").asLong(),
        partial);
  }

  public static boolean hasCustomSharding(JsonNode config) {
    return config.at("/params/sharding_method").asText().equals("custom");
  }

  /**
   * Returns the collection's shard keys. With automatic sharding, returns a list that contains one
   * JSON null.
   */
  public List<JsonNode> partitions() {
    return hasCustomSharding(config)
        ? List.copyOf(shardKeys.keySet())
        : List.of(NullNode.getInstance());
  }

  /** Returns the shard keys that options name, by their text or their JSON. */
  public List<JsonNode> findShardKeys(List<String> texts) {
    var found = new ArrayList<JsonNode>();
    for (var text : texts) {
      var keys =
          shardKeys.keySet().stream()
              .filter(key -> key.asText().equals(text) || key.toString().equals(text));
      if (!found.addAll(keys.toList())) {
        throw CommandFailure.usage(
            "Collection '%s' has no shard key %s".formatted(name, text),
            shardKeys.isEmpty()
                ? "Leave out that option."
                : "Its first keys are " + shardKeys.keySet().stream().limit(10).toList() + ".");
      }
    }
    return found;
  }

  /** Returns the parameters of the dense vectors. The unnamed one has the empty name. */
  public Map<String, JsonNode> denseVectors() {
    var vectors = config.at("/params/vectors");
    if (vectors.path("size").isNumber()) {
      return Map.of("", vectors);
    }
    var byName = new TreeMap<String, JsonNode>();
    vectors.forEachEntry(byName::put);
    return byName;
  }

  /** Returns the encodings of the cosine vectors by name, without those of unknown datatypes. */
  public Map<String, DenseVectorEncoding> cosineEncodings() {
    var encodings = new TreeMap<String, DenseVectorEncoding>();
    denseVectors()
        .forEach((vector, params) -> {
          if (params.path("distance").asText().equals("Cosine")) {
            encoding(params).ifPresent(encoding -> encodings.put(vector, encoding));
          }
        });
    return encodings;
  }

  /** Returns the encoding for a dense vector's parameters, unless its datatype is unknown. */
  public static Optional<DenseVectorEncoding> encoding(JsonNode params) {
    return Stream.of(Datatype.values())
        .filter(
            datatype -> datatype.name().equalsIgnoreCase(params.path("datatype").asText("float32")))
        .map(DenseVectorEncoding::of)
        .findFirst();
  }

  /** Returns the named strict mode limit, or a JSON MissingNode if strict mode is off. */
  public JsonNode strictLimit(String limit) {
    var strict = config.path("strict_mode_config");
    return strict.path("enabled").asBoolean() ? strict.path(limit) : MissingNode.getInstance();
  }

  /** Returns how many of the wanted points strict mode allows in one read. */
  public int pagePoints(int wanted) {
    return Math.clamp(strictLimit("max_query_limit").asLong(wanted), 1, wanted);
  }

  /** Likewise for a retrieval, which is never admitted if it costs over a minute's rate limit. */
  public int lookupPoints(int wanted) {
    return pagePoints(Math.clamp(strictLimit("read_rate_limit").asLong(wanted), 1, wanted));
  }

  /** Returns how many of the wanted points strict mode allows in one write. */
  public int batchPoints(int wanted) {
    return Math.clamp(strictLimit("upsert_max_batchsize").asLong(wanted), 1, wanted);
  }

  /**
   * Returns a description of the collection's vectors and sharding method, as a set of strings.
   * Points can be copied between two collections only if their sets are equal.
   */
  public Set<String> shape() {
    var shape = new TreeSet<String>();
    denseVectors()
        .forEach((vector, params) ->
            shape.add(
                "%s '%s' (%s, %s, %s)"
                    .formatted(
                        params.hasNonNull("multivector_config") ? "multivector" : "vector",
                        vector,
                        params.path("size"),
                        params.path("distance").asText(),
                        params.path("datatype").asText("float32"))));
    config
        .at("/params/sparse_vectors")
        .forEachEntry((vector, _) -> shape.add("sparse vector '" + vector + "'"));
    if (hasCustomSharding(config)) {
      shape.add("custom sharding");
    }
    return shape;
  }

  /** Returns a copy without the settings that would reject, throttle or hide imported points. */
  public CollectionDefinition unrestricted() {
    ObjectNode changed = config.deepCopy();
    switchOff(changed.path("strict_mode_config"), "enabled");
    switchOff(changed.path("optimizer_config"), "prevent_unoptimized");
    return new CollectionDefinition(
        name, changed, indexes, shardKeys, points, deferredPoints, partial);
  }

  private static void switchOff(JsonNode section, String flag) {
    if (section instanceof ObjectNode object && object.path(flag).asBoolean()) {
      object.put(flag, false);
    }
  }
}
