package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.admin.Aliases;
import io.sampo.node.cli.admin.ClusterInspector;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.importer.ImportException.Side;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A client for the Qdrant or Sampo server that is the source or target of an import. It retries
 * transient failures. Thread-safe.
 */
public final class ImportRestClient extends ImportSource {
  private final Side side;
  private final RestClient client;
  private final Poller poller;
  private final Optional<String> consistency;

  private ImportRestClient(
      Side side, RestClient client, Poller poller, Optional<String> consistency) {
    this.side = side;
    this.client = client;
    this.poller = poller;
    this.consistency = consistency;
  }

  /**
   * Connects to a server and verifies its address and API key. The check is not retried, so that a
   * wrong setting is reported immediately.
   *
   * @param consistency the read consistency for points; empty for the server's default
   */
  public static ImportRestClient connect(
      Side side, RestClient client, Poller poller, Optional<String> consistency) {
    var server = new ImportRestClient(side, client, poller, consistency);
    server.call(() -> client.get("/collections"));
    return server;
  }

  @Override
  String location() {
    return client.base();
  }

  @Override
  List<String> collections() {
    return retry(() -> ClusterInspector.collectionNames(client));
  }

  @Override
  Optional<Map<String, String>> aliases() {
    return Optional.of(retry(() -> Aliases.all(client)));
  }

  @Override
  CollectionDefinition describe(String collection) {
    return retry(() -> CollectionDefinition.read(client, collection));
  }

  @Override
  RemotePointsClient points(CollectionDefinition collection, JsonNode shardKey) {
    var plain = clientOf(collection.name());
    var reader =
        consistency.map(level -> plain.withParameter("consistency=" + level)).orElse(plain);
    return new RemotePointsClient(this, reader, collection, shardKey);
  }

  private CollectionClient clientOf(String name) {
    return new CollectionClient(client, poller, name);
  }

  /**
   * Returns true if both servers are the same process or belong to the same cluster. May miss a
   * match if an API key does not permit reading telemetry or cluster status.
   */
  boolean isSameAs(ImportRestClient other) {
    return location().equals(other.location())
        || agreesOn(other, "/telemetry", "id")
        || agreesOn(other, "/cluster", "peers");
  }

  private boolean agreesOn(ImportRestClient other, String path, String field) {
    var own = getIfAllowed(path).path(field);
    return !own.isMissingNode() && own.equals(other.getIfAllowed(path).path(field));
  }

  boolean isStandalone() {
    return getIfAllowed("/cluster").path("status").asText().equals("disabled");
  }

  void create(String collection, CollectionDefinition wanted) {
    try {
      call(() ->
          clientOf(collection).send("PUT", "", CollectionConfigRequestBuilder.creation(wanted)));
    } catch (ImportException e) {
      // Ignore a rejection if the collection exists. The first attempt may have created it and been
      // retried because the response was lost.
      if (e.kind() != Kind.REJECTED || !collections().contains(collection)) {
        throw e;
      }
    }
  }

  void apply(String collection, CollectionSchemaUpdateRequest change) {
    call(() -> clientOf(collection).send(change.method(), change.path(), change.body()));
  }

  /** Creates an alias, or points it to another collection. */
  void putAlias(String alias, String collection) {
    changeAlias("create_alias", Map.of("alias_name", alias, "collection_name", collection));
  }

  void deleteAlias(String alias) {
    changeAlias("delete_alias", Map.of("alias_name", alias));
  }

  private void changeAlias(String action, Map<String, String> fields) {
    var body = Map.of("actions", List.of(Map.of(action, fields)));
    retry(() -> client.post("/collections/aliases", body));
  }

  /**
   * Sends a GET request. Returns a JSON MissingNode if the API key lacks permission or a proxy
   * blocks the request.
   */
  private JsonNode getIfAllowed(String path) {
    try {
      return retry(() -> client.get(path));
    } catch (ImportException e) {
      if (e.kind().isTransient()) {
        throw e;
      }
      return MissingNode.getInstance();
    }
  }

  private <T> T retry(Supplier<T> request) {
    return call(() -> {
      poller.checkTimeout();
      return poller.retry(request);
    });
  }

  /** Runs requests to this server, and marks their failure with its side. */
  <T> T call(Supplier<T> request) {
    try {
      return request.get();
    } catch (AdminException e) {
      throw new ImportException(side, e.kind(), e.getMessage());
    }
  }
}
