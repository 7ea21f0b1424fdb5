package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.node.cli.admin.AccessToken;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.importer.CollectionConfigRequestBuilder;
import io.sampo.node.cli.importer.CollectionSchemaUpdateRequest;
import io.sampo.node.cli.rows.ColumnShape;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds and prepares the collection of a load. The first request is not retried, so that a wrong
 * address fails at once. Most later ones are. Thread-safe.
 */
final class LoadTarget {

  private final RestClient server;
  private final Poller poller;
  private final CollectionClient collection;
  private final Consumer<String> warnings;
  private boolean offline;

  /**
   * Creates a target, and checks that the server responds. In a dry run without a server, the
   * collection is assumed to be new.
   */
  LoadTarget(
      RestClient server, Poller poller, String name, boolean dryRun, Consumer<String> warnings) {
    this.server = server;
    this.poller = poller;
    this.warnings = warnings;
    this.collection = new CollectionClient(server, poller, name);
    try {
      server.get(collection.path() + "/exists");
    } catch (AdminException e) {
      if (!dryRun || e.kind() != AdminException.Kind.UNREACHABLE) {
        throw e;
      }
      offline = true;
      warnings.accept(e.getMessage() + ", so the collection is assumed to be new");
    }
  }

  CollectionClient client() {
    return collection;
  }

  Optional<CollectionDefinition> find() {
    if (offline
        || !poller
            .retry(() -> server.get(collection.path() + "/exists"))
            .path("exists")
            .asBoolean()) {
      return Optional.empty();
    }
    return Optional.of(readDefinition());
  }

  private CollectionDefinition readDefinition() {
    return poller.retry(() -> CollectionDefinition.readVisible(server, collection.name()));
  }

  /** Returns the models that the server lists. Qdrant lists none. */
  List<String> embeddingModels() {
    if (offline) {
      return List.of();
    }
    try {
      return poller
          .retry(() -> server.get("/inference/models", InferenceApi.Models.class))
          .embedding();
    } catch (AdminException e) {
      throwUnlessUnknownRoute(e);
      return List.of();
    }
  }

  ColumnShape describeModel(String model) {
    try {
      return collection.describeModel(
          model, "Check --model and the server's inference settings, or pass --model none.");
    } catch (AdminException e) {
      throwUnlessUnknownRoute(e);
      throw CommandFailure.usage(
          "The server does not report the size of the vectors of '" + model + "'",
          "Pass it with --dimensions.");
    }
  }

  private static void throwUnlessUnknownRoute(AdminException failure) {
    failure.throwUnless(AdminException.Kind.BAD_RESPONSE, AdminException.Kind.NOT_FOUND);
  }

  /**
   * Creates the collection, or adds the vectors, indexes and settings that it lacks. Returns its
   * definition afterwards.
   */
  CollectionDefinition prepare(LoadPlan plan) {
    var wanted = plan.collection();
    if (plan.present().isEmpty()) {
      if (CollectionDefinition.hasCustomSharding(wanted.config())
          && poller
              .retry(() -> server.get("/cluster"))
              .path("status")
              .asText()
              .equals("disabled")) {
        throw CommandFailure.usage(
            "Shard keys need a server in cluster mode",
            "Start it with cluster.enabled and --uri; one peer is enough. Or load without shard keys.");
      }
      create("", CollectionConfigRequestBuilder.creation(wanted));
    }
    for (var hashes : plan.outdatedHashes()) {
      collection.send("DELETE", vectorResource(hashes), MissingNode.getInstance());
    }
    var present = readDefinition();
    if (addVectors(wanted, present)) {
      present = readDefinition();
    }
    var changes = CollectionSchemaUpdateRequest.between(wanted, present);
    for (var change : changes) {
      collection.send(change.method(), change.path(), change.body());
    }
    return changes.isEmpty() ? present : readDefinition();
  }

  /** Adds the wanted vectors that the collection lacks, and returns true if there were any. */
  private boolean addVectors(CollectionDefinition wanted, CollectionDefinition present) {
    var missing = ColumnShape.ofCollection(wanted.config());
    missing.keySet().removeAll(ColumnShape.ofCollection(present.config()).keySet());
    for (var vector : missing.entrySet()) {
      boolean isSparse = vector.getValue().equals(ColumnShape.SPARSE);
      var settings = wanted.config().at(isSparse ? "/params/sparse_vectors" : "/params/vectors");
      try {
        create(
            vectorResource(vector.getKey()),
            JsonNodeFactory.instance
                .objectNode()
                .set(isSparse ? "sparse" : "dense", settings.path(vector.getKey())));
      } catch (AdminException e) {
        // A token for points can load without the hashes.
        if (e.kind().isTransient() || !vector.getKey().startsWith(TextSearch.HASH_PREFIX)) {
          throw e;
        }
        warnings.accept(
            "every text is embedded, because the vector '%s' cannot be added: %s"
                .formatted(vector.getKey(), e.getMessage()));
      }
    }
    return !missing.isEmpty();
  }

  private static String vectorResource(String name) {
    return "/vectors/" + RestClient.segment(name) + "?wait=true";
  }

  /** Returns true if the server takes a write without a shard key for the token's only key. */
  boolean impliesShardKey() {
    return server
        .apiKey()
        .filter(key -> AccessToken.hasSingleShardKey(key, collection.name()))
        .isPresent();
  }

  void createShardKey(JsonNode key) {
    try {
      create("/shards", JsonNodeFactory.instance.objectNode().set("shard_key", key));
    } catch (AdminException e) {
      e.throwUnless(AdminException.Kind.DENIED);
      throw new AdminException(
          e.kind(), "The token does not cover shard key %s, or may not create it".formatted(key));
    }
  }

  private void create(String resource, JsonNode body) {
    try {
      collection.send("PUT", resource, body);
    } catch (AdminException e) {
      // A first attempt whose response was lost, or another load, may have created it.
      if (e.kind() != AdminException.Kind.REJECTED || !e.getMessage().contains("already exists")) {
        throw e;
      }
    }
  }
}
