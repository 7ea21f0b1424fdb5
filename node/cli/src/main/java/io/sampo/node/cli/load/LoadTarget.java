package io.sampo.node.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.ModelShape;
import io.sampo.node.cli.admin.AccessToken;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.importer.CollectionConfigRequestBuilder;
import io.sampo.node.cli.importer.CollectionDefinition;
import io.sampo.node.cli.importer.CollectionSchemaUpdateRequest;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.node.cli.rows.DataException;
import io.sampo.node.cli.rows.JsonValues;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a load's requests to its collection. The first request is not retried, so that a wrong
 * address fails at once. Most later ones are. Thread-safe.
 */
final class LoadTarget {
  private static final int MAX_RESPONSE_BYTES = 1 << 20;
  private static final int MAX_SAMPLE_BYTES = 4 << 20;
  private static final int MAX_PAYLOADS_BYTES = 32 << 20;

  /**
   * The timeout of a search for points with a payload key. If no point has the key, that search
   * scans the whole collection.
   */
  private static final int SAMPLE_TIMEOUT_SECONDS = 5;

  private final RestClient client;
  private final Poller poller;
  private final String name;
  private final String path;
  private boolean offline;

  /**
   * Creates a target, and checks that the server responds. In a dry run without a server, the
   * collection is assumed to be new.
   */
  LoadTarget(
      RestClient client, Poller poller, String name, boolean dryRun, Consumer<String> warnings)
      throws AdminException, InterruptedException {
    this.client = client;
    this.poller = poller;
    this.name = name;
    this.path = "/collections/" + RestClient.segment(name);
    try {
      client.get(path + "/exists");
    } catch (AdminException e) {
      if (!dryRun || e.kind() != AdminException.Kind.UNREACHABLE) {
        throw e;
      }
      offline = true;
      warnings.accept(e.getMessage() + ", so the collection is assumed to be new");
    }
  }

  Optional<CollectionDefinition> find() throws AdminException, InterruptedException {
    if (offline || !poller.retry(() -> client.get(path + "/exists")).path("exists").asBoolean()) {
      return Optional.empty();
    }
    return Optional.of(readDefinition());
  }

  private CollectionDefinition readDefinition() throws AdminException, InterruptedException {
    return poller.retry(() -> CollectionDefinition.readVisible(client, name));
  }

  /** Returns the models that the server lists. Qdrant lists none. */
  List<String> embeddingModels() throws AdminException, InterruptedException {
    if (offline) {
      return List.of();
    }
    try {
      return poller
          .retry(() -> client.get("/inference/models", InferenceApi.Models.class))
          .embedding();
    } catch (AdminException e) {
      if (isUnknownRoute(e)) {
        return List.of();
      }
      throw e;
    }
  }

  /**
   * Returns the shape of a model's vectors, which the server finds by embedding a short text. This
   * is not retried, so that a wrong model or provider is reported at once.
   */
  ColumnShape describeModel(String model)
      throws AdminException, DataException, InterruptedException {
    try {
      return ColumnShape.ofModel(
          client.post(
              "/inference/describe",
              Map.of("model", model),
              client.requestTimeout(),
              ModelShape.class));
    } catch (AdminException e) {
      if (isUnknownRoute(e)) {
        throw new DataException(
            "The server does not report the size of the vectors of '" + model + "'",
            "Pass it with --dimensions.");
      } else if (e.kind() == AdminException.Kind.REJECTED
          || e.kind() == AdminException.Kind.UNAVAILABLE) {
        throw new DataException(
            "Cannot embed with '" + model + "': " + e.getMessage(),
            "Check --model and the server's inference settings, or pass --model none.");
      }
      throw e;
    }
  }

  private static boolean isUnknownRoute(AdminException failure) {
    return failure.kind() == AdminException.Kind.BAD_RESPONSE
        || failure.kind() == AdminException.Kind.NOT_FOUND;
  }

  /**
   * Creates the collection, or adds the vectors, indexes and settings that it lacks. Returns its
   * definition afterwards.
   */
  CollectionDefinition prepare(LoadPlan plan)
      throws AdminException, DataException, InterruptedException {
    var wanted = plan.collection();
    if (plan.present().isEmpty()) {
      if (CollectionDefinition.hasCustomSharding(wanted.config())
          && poller
              .retry(() -> client.get("/cluster"))
              .path("status")
              .asText()
              .equals("disabled")) {
        throw new DataException(
            "Shard keys need a server in cluster mode",
            "Start it with cluster.enabled and --uri; one peer is enough. Or load without shard keys.");
      }
      create("", CollectionConfigRequestBuilder.creation(wanted));
    }
    var present = readDefinition();
    if (addVectors(wanted, present)) {
      present = readDefinition();
    }
    var changes = CollectionSchemaUpdateRequest.between(wanted, present);
    for (var change : changes) {
      send(change.method(), change.path(), change.body().toString().getBytes(UTF_8));
    }
    return changes.isEmpty() ? present : readDefinition();
  }

  /** Adds the wanted vectors that the collection lacks, and returns true if there were any. */
  private boolean addVectors(CollectionDefinition wanted, CollectionDefinition present)
      throws AdminException, InterruptedException {
    var missing = ColumnShape.ofCollection(wanted.config());
    missing.keySet().removeAll(ColumnShape.ofCollection(present.config()).keySet());
    for (var vector : missing.entrySet()) {
      boolean isSparse = vector.getValue().equals(ColumnShape.SPARSE);
      var settings = wanted.config().at(isSparse ? "/params/sparse_vectors" : "/params/vectors");
      create(
          "/vectors/" + RestClient.segment(vector.getKey()) + "?wait=true",
          JsonNodeFactory.instance
              .objectNode()
              .set(isSparse ? "sparse" : "dense", settings.path(vector.getKey())));
    }
    return !missing.isEmpty();
  }

  /** Returns true if the server takes a write without a shard key for the token's only key. */
  boolean impliesShardKey() {
    return client.apiKey().filter(key -> AccessToken.hasSingleShardKey(key, name)).isPresent();
  }

  void createShardKey(JsonNode key) throws AdminException, InterruptedException {
    try {
      create("/shards", JsonNodeFactory.instance.objectNode().set("shard_key", key));
    } catch (AdminException e) {
      if (e.kind() != AdminException.Kind.DENIED) {
        throw e;
      }
      throw new AdminException(
          e.kind(), "The token does not cover shard key %s, or may not create it".formatted(key));
    }
  }

  private void create(String resource, JsonNode body) throws AdminException, InterruptedException {
    try {
      send("PUT", resource, body.toString().getBytes(UTF_8));
    } catch (AdminException e) {
      // A first attempt whose response was lost, or another load, may have created it.
      if (e.kind() != AdminException.Kind.REJECTED || !e.getMessage().contains("already exists")) {
        throw e;
      }
    }
  }

  /** Writes points that share a shard key, and returns when they are applied. */
  void upsert(List<LoadPoint> points) throws AdminException, InterruptedException {
    var body = Map.<String, Object>of("points", points.stream().map(LoadPoint::json).toList());
    send("PUT", "/points?wait=true", JsonValues.toBytes(forShardOf(points.getFirst(), body)));
  }

  /** Adds a point's shard key to a request. */
  static Map<String, Object> forShardOf(LoadPoint point, Map<String, Object> request) {
    var body = new LinkedHashMap<>(request);
    var key = point.shardKey();
    if (!key.isNull()) {
      body.put("shard_key", key.isTextual() ? key.asText() : key.bigIntegerValue());
    }
    return body;
  }

  /** Applies operations in order, and returns when they are applied. */
  void update(List<Map<String, Object>> operations) throws AdminException, InterruptedException {
    send("POST", "/points/batch?wait=true", JsonValues.toBytes(Map.of("operations", operations)));
  }

  /**
   * Reads some top-level payload keys of those points that exist. The result is keyed by the text
   * of each id.
   */
  Map<String, Map<String, @Nullable Object>> retrieve(List<LoadPoint> points, Set<String> keys)
      throws AdminException, InterruptedException {
    var payloads = new HashMap<String, Map<String, @Nullable Object>>();
    if (!points.isEmpty()) {
      var request =
          Map.<String, Object>of(
              "ids",
              points.stream().map(LoadPoint::jsonId).toList(),
              "with_payload",
              selection(keys));
      var body = forShardOf(points.getFirst(), request);
      for (var point : poller.retry(() -> read("/points", body, MAX_PAYLOADS_BYTES))) {
        payloads.put(String.valueOf(point.get("id")), payload(point));
      }
    }
    return payloads;
  }

  /**
   * Returns the {@code with_payload} that selects these top-level keys. It selects the whole
   * payload if a key cannot be written as a path.
   */
  private static Object selection(Set<String> keys) {
    if (keys.isEmpty()
        || keys.stream().anyMatch(key -> key.isEmpty() || key.matches("(?s).*[\"\\\\].*"))) {
      return !keys.isEmpty();
    }
    return keys.stream().map(TextSearch::path).toList();
  }

  /**
   * Returns the payloads of the first points, or, if keys are given, of the first that have any of
   * them. Returns empty if the server rejects the request, as strict mode does for a key without an
   * index.
   */
  Optional<List<Map<String, @Nullable Object>>> samplePayloads(List<String> keys, int limit)
      throws AdminException, InterruptedException {
    var request = new HashMap<String, Object>(Map.of("limit", (long) limit, "with_payload", true));
    if (!keys.isEmpty()) {
      var empty =
          keys.stream()
              .map(key -> Map.of("is_empty", Map.of("key", TextSearch.path(key))))
              .toList();
      request.put("filter", Map.of("must_not", List.of(Map.of("must", empty))));
    }
    try {
      var points =
          keys.isEmpty()
              ? poller.retry(() -> read("/points/scroll", request, MAX_SAMPLE_BYTES))
              : read("/points/scroll?timeout=" + SAMPLE_TIMEOUT_SECONDS, request, MAX_SAMPLE_BYTES);
      return Optional.of(points.stream().map(LoadTarget::payload).toList());
    } catch (AdminException e) {
      if (e.kind() == AdminException.Kind.TOO_LARGE && limit > 1) {
        return samplePayloads(keys, Math.max(1, limit / 10));
      } else if (keys.isEmpty() && e.kind().isTransient()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Sends a read once, and returns the points in its response. */
  private List<Map<String, @Nullable Object>> read(
      String resource, Map<String, Object> request, int maxBytes)
      throws AdminException, InterruptedException {
    Object result;
    try {
      var response =
          JsonValues.asObject(
              JsonValues.parse(
                  client.exchange("POST", path + resource, JsonValues.toBytes(request), maxBytes)));
      result = response == null ? null : response.get("result");
    } catch (IOException _) {
      result = null;
    }
    if ((result instanceof Map<?, ?> page ? page.get("points") : result)
        instanceof List<?> points) {
      return points.stream()
          .flatMap(point -> Stream.ofNullable(JsonValues.asObject(point)))
          .toList();
    }
    throw new AdminException(
        AdminException.Kind.BAD_RESPONSE, client.base() + " sent an invalid list of points");
  }

  private static Map<String, @Nullable Object> payload(Map<String, @Nullable Object> point) {
    var payload = JsonValues.asObject(point.get("payload"));
    return payload == null ? new HashMap<>() : payload;
  }

  /** Sets one key of the metadata, or deletes it for a JSON null. */
  void putMetadata(String key, JsonNode value) throws AdminException, InterruptedException {
    var body = JsonNodeFactory.instance.objectNode();
    body.putObject("metadata").set(key, value);
    client.exchange("PATCH", path, body.toString().getBytes(UTF_8), MAX_RESPONSE_BYTES);
  }

  /** Returns the first numeric ids from {@code first} on, in ascending order. */
  List<Long> listIdsFrom(long first, long limit) throws AdminException, InterruptedException {
    var request = Map.<String, Object>of("offset", first, "limit", limit, "with_payload", false);
    return read("/points/scroll", request, MAX_RESPONSE_BYTES).stream()
        .flatMap(point -> point.get("id") instanceof Long id ? Stream.of(id) : Stream.empty())
        .toList();
  }

  /** Returns the collection's path in the REST API. */
  String path() {
    return path;
  }

  /**
   * Counts the points that lack a vector. Returns empty if the request fails, as when the API key
   * or strict mode forbids it.
   */
  OptionalLong countWithout(String vector) throws InterruptedException {
    var filter = Map.of("must_not", List.of(Map.of("has_vector", vector)));
    try {
      return OptionalLong.of(
          client
              .post(path + "/points/count", Map.of("exact", true, "filter", filter))
              .path("count")
              .asLong());
    } catch (AdminException _) {
      return OptionalLong.empty();
    }
  }

  private void send(String method, String resource, byte[] body)
      throws AdminException, InterruptedException {
    poller.checkTimeout();
    poller.retry(() -> client.exchange(method, path + resource, body, MAX_RESPONSE_BYTES));
  }
}
