package io.sampo.node.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.Poller;
import io.sampo.node.admin.RestClient;
import io.sampo.node.importer.CollectionConfigRequestBuilder;
import io.sampo.node.importer.CollectionDefinition;
import io.sampo.node.importer.CollectionSchemaUpdateRequest;
import io.sampo.node.rows.ColumnShape;
import io.sampo.node.rows.DataException;
import io.sampo.node.rows.JsonValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The collection that a load writes to. Its first request fails at once, and later ones retry.
 * Thread-safe.
 */
final class LoadTarget {
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  private final RestClient client;
  private final Poller poller;
  private final String name;
  private final String path;
  private boolean offline;

  /** Creates a target. A dry run needs no server. */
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
    return Optional.of(poller.retry(() -> CollectionDefinition.read(client, name)));
  }

  /** Returns the models that the server lists. Qdrant lists none. */
  List<String> embeddingModels() throws AdminException, InterruptedException {
    try {
      return offline
          ? List.of()
          : poller
              .retry(() -> client.get("/inference/models"))
              .path("embedding")
              .valueStream()
              .map(JsonNode::asText)
              .toList();
    } catch (AdminException e) {
      if (isUnknownRoute(e)) {
        return List.of();
      }
      throw e;
    }
  }

  /**
   * Has the server embed a probe. This is not retried, so that a wrong model or provider is
   * reported at once.
   */
  ColumnShape shapeOf(String model) throws AdminException, DataException, InterruptedException {
    try {
      var result = client.post("/inference/describe", Map.of("model", model));
      return switch (result.path("type").asText()) {
        case "sparse" -> ColumnShape.SPARSE;
        case "multi" -> new ColumnShape(ColumnShape.Kind.MULTI, result.path("size").asInt());
        default -> new ColumnShape(ColumnShape.Kind.DENSE, result.path("size").asInt());
      };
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

  /** Creates the collection, or adds what it lacks. Returns it as it is then. */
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
    var present = poller.retry(() -> CollectionDefinition.read(client, name));
    var changes = CollectionSchemaUpdateRequest.between(wanted, present);
    for (var change : changes) {
      send(change.method(), change.path(), change.body().toString().getBytes(UTF_8));
    }
    return changes.isEmpty()
        ? present
        : poller.retry(() -> CollectionDefinition.read(client, name));
  }

  void createShardKey(JsonNode key) throws AdminException, InterruptedException {
    create("/shards", JsonNodeFactory.instance.objectNode().set("shard_key", key));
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
    var body = new LinkedHashMap<String, Object>();
    var key = points.getFirst().shardKey();
    if (!key.isNull()) {
      body.put("shard_key", key.isTextual() ? key.asText() : key.bigIntegerValue());
    }
    body.put("points", points.stream().map(LoadPoint::json).toList());
    send("PUT", "/points?wait=true", JsonValues.toBytes(body));
  }

  /** Sets one key of the metadata, or deletes it for a JSON null. */
  void putMetadata(String key, JsonNode value) throws AdminException, InterruptedException {
    var body = JsonNodeFactory.instance.objectNode();
    body.putObject("metadata").set(key, value);
    client.exchange("PATCH", path, body.toString().getBytes(UTF_8), MAX_RESPONSE_BYTES);
  }

  /** Returns the exact number of points, unless the key or strict mode forbids counting. */
  OptionalLong count() throws InterruptedException {
    try {
      return OptionalLong.of(
          client.post(path + "/points/count", Map.of("exact", true)).path("count").asLong());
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
