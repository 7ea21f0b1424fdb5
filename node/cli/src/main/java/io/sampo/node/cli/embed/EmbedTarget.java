package io.sampo.node.cli.embed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.points.ModelShape;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Aliases;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.importer.CollectionDefinition;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.runtime.JsonMappers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends a run's requests to the collection. The first request is not retried, so that a wrong
 * address fails at once. Later ones are, unless their method says otherwise. Thread-safe.
 */
final class EmbedTarget {
  private static final int MAX_PAGE_BYTES = 8 << 20;

  /**
   * The limit of a response with a single point. It is twice the server's default limit for a
   * request, so any point that was written with that limit fits.
   */
  private static final int MAX_POINT_BYTES = 64 << 20;

  /** A page of a scroll, and the offset of the next one, which is {@code null} after the last. */
  record Page(List<StoredPoint> points, @Nullable Object next) {}

  private final RestClient client;
  private final Poller poller;
  private final String name;
  private final String path;
  private final String hashVector;

  /** Resolves an alias once, so that the run stays in its collection if the alias moves. */
  EmbedTarget(RestClient client, Poller poller, EmbedOptions options)
      throws AdminException, InterruptedException {
    this.client = client;
    this.poller = poller;
    this.hashVector = options.hashVector();
    this.name = Aliases.resolve(client, options.collection());
    this.path = "/collections/" + RestClient.segment(name);
  }

  CollectionDefinition read() throws AdminException, InterruptedException {
    return poller.retry(() -> CollectionDefinition.read(client, name));
  }

  /**
   * Returns the type and size of a model's vectors. Only a rate limit is retried, so that a wrong
   * model is reported at once.
   */
  ModelShape describe(String model) throws AdminException, InterruptedException {
    Poller.Request<ModelShape> request =
        () ->
            client.post(
                "/inference/describe",
                Map.of("model", model),
                client.requestTimeout(),
                ModelShape.class);
    try {
      return request.send();
    } catch (AdminException e) {
      if (e.kind() != AdminException.Kind.THROTTLED) {
        throw e;
      }
      return poller.retry(request);
    }
  }

  void addVector(String vector, Map<String, ?> settings)
      throws AdminException, InterruptedException {
    poller.retry(() -> client.put(vectorPath(vector), settings, client.requestTimeout()));
  }

  void deleteVector(String vector) throws AdminException, InterruptedException {
    poller.retry(() -> client.delete(vectorPath(vector)));
  }

  private String vectorPath(String vector) {
    return path + "/vectors/" + RestClient.segment(vector) + "?wait=true";
  }

  /** Sets keys of the metadata, and deletes those with a JSON null. */
  void putMetadata(Map<String, JsonNode> keys) throws AdminException, InterruptedException {
    var body = encode(Map.of("metadata", keys));
    poller.retry(() -> client.exchange("PATCH", path, body, MAX_PAGE_BYTES));
  }

  /**
   * Returns the exact number of matching points, or empty if the request fails, as in strict mode
   * or on a busy server.
   */
  OptionalLong count(JsonNode filter) throws InterruptedException {
    try {
      var request = Map.of("exact", true, "filter", filter);
      return OptionalLong.of(client.post(path + "/points/count", request).path("count").asLong());
    } catch (AdminException _) {
      return OptionalLong.empty();
    }
  }

  Page scroll(JsonNode shardKey, Map<String, ?> shared, @Nullable Object offset, int limit)
      throws AdminException, InterruptedException {
    var request = withShardKey(shardKey, shared);
    request.put("limit", limit);
    if (offset != null) {
      request.put("offset", offset);
    }
    var result =
        members(fetch("/points/scroll", request, limit == 1 ? MAX_POINT_BYTES : MAX_PAGE_BYTES));
    var next = result.get("next_page_offset");
    if (next != null && next.equals(offset)) {
      throw badResponse();
    }
    return new Page(points(result.get("points")), next);
  }

  /** Reads the hashes of these points, and leaves out those that do not exist. */
  List<StoredPoint> retrieveHashes(JsonNode shardKey, List<Object> ids)
      throws AdminException, InterruptedException {
    var request = Map.of("ids", ids, "with_payload", false, "with_vector", List.of(hashVector));
    return points(fetch("/points", withShardKey(shardKey, request), MAX_PAGE_BYTES));
  }

  /** Makes one attempt to update vectors, and returns how many points met the filter. */
  int updateVectors(JsonNode shardKey, List<?> points, Map<String, ?> filter)
      throws AdminException, InterruptedException {
    poller.checkTimeout();
    var request = withShardKey(shardKey, Map.of("points", points, "update_filter", filter));
    return client
        .put(path + "/points/vectors?wait=true", request, client.requestTimeout())
        .path("changed")
        .asInt();
  }

  /**
   * Deletes a point's vector and its hash. A point without a hash is left alone, because a client
   * has then replaced it, and the vector is that client's.
   */
  void discard(JsonNode shardKey, Object id, String vector)
      throws AdminException, InterruptedException {
    var conditions = List.of(Map.of("has_id", List.of(id)), Map.of("has_vector", hashVector));
    var request =
        withShardKey(
            shardKey,
            Map.of("filter", Map.of("must", conditions), "vector", List.of(vector, hashVector)));
    poller.retry(() -> client.post(path + "/points/vectors/delete?wait=true", request));
  }

  private static Map<String, Object> withShardKey(JsonNode shardKey, Map<String, ?> members) {
    var request = new HashMap<String, Object>(members);
    if (!shardKey.isNull()) {
      request.put("shard_key", shardKey);
    }
    return request;
  }

  /**
   * Sends a read, and returns its result. The JSON is parsed as {@code sampo load} parses rows, so
   * that both commands turn a payload value into the same text.
   */
  private @Nullable Object fetch(String resource, Map<String, ?> request, int maxBytes)
      throws AdminException, InterruptedException {
    poller.checkTimeout();
    var body = encode(request);
    var response = poller.retry(() -> client.exchange("POST", path + resource, body, maxBytes));
    try {
      return members(JsonValues.parse(response)).get("result");
    } catch (IOException _) {
      throw badResponse();
    }
  }

  private List<StoredPoint> points(@Nullable Object value) throws AdminException {
    if (!(value instanceof List<?> list)) {
      throw badResponse();
    }
    var points = new ArrayList<StoredPoint>();
    for (var element : list) {
      var point = members(element);
      var id = point.get("id");
      if (id == null) {
        throw badResponse();
      }
      var hash = TextHash.parse(members(point.get("vector")).get(hashVector));
      points.add(new StoredPoint(id, members(point.get("payload")), hash));
    }
    return points;
  }

  private static Map<String, @Nullable Object> members(@Nullable Object value) {
    return Objects.requireNonNullElse(
        JsonValues.asObject(value), Map.<String, @Nullable Object>of());
  }

  private static byte[] encode(Map<String, ?> request) {
    return JsonMappers.PLAIN.valueToTree(request).toString().getBytes(UTF_8);
  }

  private AdminException badResponse() {
    return new AdminException(
        AdminException.Kind.BAD_RESPONSE, client.base() + " sent an invalid page of points");
  }
}
