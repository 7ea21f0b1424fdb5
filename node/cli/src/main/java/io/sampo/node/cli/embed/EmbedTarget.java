package io.sampo.node.cli.embed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.points.ModelShape;
import io.sampo.node.cli.admin.AdminException;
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
 * The requests to the collection. The first one fails at once, and later ones retry unless they say
 * otherwise. Thread-safe.
 */
final class EmbedTarget {
  private static final int MAX_PAGE_BYTES = 8 << 20;

  /** Twice the server's default limit for a request. */
  private static final int MAX_POINT_BYTES = 64 << 20;

  /** Some points, and the offset of those after them. */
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
    this.name =
        client
            .get("/aliases")
            .path("aliases")
            .valueStream()
            .filter(alias -> alias.path("alias_name").asText().equals(options.collection()))
            .map(alias -> alias.path("collection_name").asText())
            .findFirst()
            .orElse(options.collection());
    this.path = "/collections/" + RestClient.segment(name);
  }

  CollectionDefinition read() throws AdminException, InterruptedException {
    return poller.retry(() -> CollectionDefinition.read(client, name));
  }

  /** Returns the type and size of a model's vectors. It retries only after a rate limit. */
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

  /** Returns the exact number of matching points, unless strict mode or the load prevents that. */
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
    var request = within(shardKey, shared);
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

  /** Returns those of the points that exist, without payloads. */
  List<StoredPoint> retrieveHashes(JsonNode shardKey, List<Object> ids)
      throws AdminException, InterruptedException {
    var request = Map.of("ids", ids, "with_payload", false, "with_vector", List.of(hashVector));
    return points(fetch("/points", within(shardKey, request), MAX_PAGE_BYTES));
  }

  /** Makes one attempt to update vectors, and returns how many points met the filter. */
  int updateVectors(JsonNode shardKey, List<?> points, Map<String, ?> filter)
      throws AdminException, InterruptedException {
    poller.checkTimeout();
    var request = within(shardKey, Map.of("points", points, "update_filter", filter));
    return client
        .put(path + "/points/vectors?wait=true", request, client.requestTimeout())
        .path("changed")
        .asInt();
  }

  /** Deletes a point's vector and its hash, unless a client has replaced the point. */
  void discard(JsonNode shardKey, Object id, String vector)
      throws AdminException, InterruptedException {
    var conditions = List.of(Map.of("has_id", List.of(id)), Map.of("has_vector", hashVector));
    var request =
        within(
            shardKey,
            Map.of("filter", Map.of("must", conditions), "vector", List.of(vector, hashVector)));
    poller.retry(() -> client.post(path + "/points/vectors/delete?wait=true", request));
  }

  private static Map<String, Object> within(JsonNode shardKey, Map<String, ?> members) {
    var request = new HashMap<String, Object>(members);
    if (!shardKey.isNull()) {
      request.put("shard_key", shardKey);
    }
    return request;
  }

  /** Parses the result as the loader parses rows, so that both make the same text of a value. */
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
