package io.sampo.node.cli.embed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.ColumnShape;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Makes a run's changes to the collection's definition: it adds the vector and that of the hashes,
 * and records the vector's <i>recipe</i> in the metadata. The recipe moves to {@link TextSearch}
 * only when the run has finished. Searches would otherwise use the vector early, and favour the
 * points that already have it.
 */
final class VectorSetup {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** How a vector is made: the model with its options, and the payload keys that it embeds. */
  private record Recipe(ObjectNode document, TextSource source) {
    String model() {
      return document.path("model").asText();
    }
  }

  private final CollectionClient target;
  private final EmbedOptions options;
  private final JsonNode config;
  private final Map<String, ColumnShape> present;
  private final ColumnShape shape;
  private final Recipe recipe;

  private final boolean isResumed;
  private boolean hasHashes;

  /** Checks the options against the collection and the model, and changes nothing. */
  VectorSetup(CollectionClient target, EmbedOptions options, CollectionDefinition collection) {
    this.target = target;
    this.options = options;
    config = collection.config();
    present = ColumnShape.ofCollection(config);
    hasHashes = present.containsKey(options.hashVector());
    var recorded = findRecorded().filter(_ -> present.containsKey(options.vector()));
    if (recorded.isPresent() && !isWanted(recorded.get())) {
      requireUnused(recorded.get());
      recorded = Optional.empty();
    }
    isResumed = recorded.isPresent();
    recipe =
        recorded.orElse(
            new Recipe(JSON.objectNode().put("model", options.model()), options.source()));
    shape =
        target.describeModel(options.model(), "Check --model and the server's inference settings.");
    requireFit();
  }

  private String pendingKey() {
    return "embed_" + options.vector();
  }

  private Optional<Recipe> findRecorded() {
    var pending = config.path("metadata").path(pendingKey());
    if (pending.path("model").isTextual()) {
      return Optional.of(
          new Recipe(
              JSON.objectNode().set("model", pending.path("model")),
              TextSource.parse(pending.path("text").valueStream().map(JsonNode::asText).toList())));
    }
    return TextSearch.of(config)
        .flatMap(search ->
            search.vectors().get(options.vector()) instanceof ObjectNode document
                ? Optional.of(new Recipe(document, search.source(options.vector())))
                : Optional.empty());
  }

  private boolean isWanted(Recipe recorded) {
    return recorded.model().equals(options.model()) && recorded.source().equals(options.source());
  }

  /**
   * Fails if any point has a vector that was made by another recipe. If none has, the recipe may be
   * left from a deleted vector of the same name, and can be replaced.
   */
  private void requireUnused(Recipe recorded) {
    var filter = JSON.objectNode();
    filter.putObject("must").put("has_vector", options.vector());
    if (target.tryCount(filter).orElse(1) > 0) {
      throw CommandFailure.usage(
          "The vector '%s' embeds %s with '%s'"
              .formatted(options.vector(), recorded.source(), recorded.model()),
          "Pass the same --text and --model to continue, or name a new --vector.");
    }
  }

  private void requireFit() {
    var existing = present.getOrDefault(options.vector(), shape);
    var distance = config.at("/params/vectors").path(options.vector()).path("distance");
    if (!existing.equals(shape)) {
      throw CommandFailure.usage(
          "The vector '%s' (%s) does not fit the model (%s)"
              .formatted(options.vector(), existing, shape),
          "Name a new --vector.");
    } else if (options.distance().isPresent() && shape.equals(ColumnShape.SPARSE)) {
      throw CommandFailure.usage("A sparse vector has no distance", "Leave out --distance.");
    } else if (distance.isTextual()
        && !options.distance().orElse(distance.asText()).equals(distance.asText())) {
      throw CommandFailure.usage(
          "The vector '%s' has the distance %s".formatted(options.vector(), distance.asText()),
          "Leave out --distance, or name a new --vector.");
    }
  }

  /**
   * Returns true if this run continues an earlier one or a load: the vector exists, and its
   * recorded recipe has the same model and payload keys.
   */
  boolean isResumed() {
    return isResumed;
  }

  /** Returns the model and options to send with each text. */
  ObjectNode document() {
    return recipe.document();
  }

  /** Adds the vector and records its recipe, unless an earlier run has done so. */
  void begin(Consumer<String> warnings) {
    if (!isResumed) {
      // Add the vector of the hashes first. Its name is the longer one, so if the server rejects
      // --vector as a name, nothing has changed yet.
      addHashes();
      var keys = new HashMap<String, JsonNode>();
      var pending = JSON.objectNode().put("model", options.model());
      options.paths().forEach(pending.putArray("text")::add);
      keys.put(pendingKey(), pending);
      if (config
          .path("metadata")
          .path(TextSearch.METADATA_KEY)
          .path("vectors")
          .has(options.vector())) {
        keys.put(
            TextSearch.METADATA_KEY,
            TextSearch.of(config).map(this::without).orElse(NullNode.getInstance()));
      }
      target.putMetadata(keys);
    }
    if (!present.containsKey(options.vector())) {
      target.update("PUT", resource(options.vector()), settings());
    } else if (!isResumed) {
      warnings.accept(
          "the vector '%s' exists; points that have it are assumed to be embedded with '%s'"
              .formatted(options.vector(), options.model()));
    }
    if (present.size() == 1 && present.containsKey("")) {
      warnings.accept(
          "responses now list a point's vectors by name, and the name of the old one is \"\"");
    }
  }

  /** Returns true if {@code sampo load --text} has filled the collection. */
  boolean isLoaded() {
    return present.containsKey(TextSearch.HASH_PREFIX + TextSearch.BM25_VECTOR);
  }

  boolean hasHashes() {
    return hasHashes;
  }

  /**
   * Adds the vector of the hashes if it is missing. A resumed run calls this only before it writes,
   * so one with nothing to do changes nothing.
   */
  void addHashes() {
    if (!hasHashes) {
      target.update("PUT", resource(options.hashVector()), Map.of("sparse", Map.of()));
      hasHashes = true;
    }
  }

  /**
   * Returns the metadata of a text search without the recipe of a deleted vector that had this
   * name.
   */
  private JsonNode without(TextSearch search) {
    var vectors = new TreeMap<>(search.vectors());
    var sources = new TreeMap<>(search.sources());
    vectors.remove(options.vector());
    sources.remove(options.vector());
    return vectors.isEmpty()
        ? NullNode.getInstance()
        : new TextSearch(search.field(), vectors, sources).toMetadata();
  }

  private Map<String, ?> settings() {
    var dense =
        JSON.objectNode()
            .put("size", shape.size())
            .put("distance", options.distance().orElse("Cosine"));
    return switch (shape.kind()) {
      case SPARSE ->
          Map.of("sparse", TextSearch.isBm25(document()) ? Map.of("modifier", "idf") : Map.of());
      case DENSE -> Map.of("dense", dense);
      case MULTI ->
          Map.of(
              "dense",
              dense.set("multivector_config", JSON.objectNode().put("comparator", "max_sim")));
    };
  }

  /**
   * Moves the recipe to {@link TextSearch}, so that searches and loads use the vector, and deletes
   * the hashes unless they are to be kept.
   *
   * @param now the collection after the last pass
   */
  void finish(CollectionDefinition now, boolean keepHashes) {
    if (now.config().path("metadata").has(pendingKey())) {
      var search =
          TextSearch.of(now.config())
              .map(others -> others.with(options.vector(), document(), recipe.source()))
              .orElseGet(() -> TextSearch.of(options.vector(), document(), recipe.source()));
      target.putMetadata(
          Map.of(
              TextSearch.METADATA_KEY, search.toMetadata(), pendingKey(), NullNode.getInstance()));
    }
    if (hasHashes && !keepHashes) {
      target.send("DELETE", resource(options.hashVector()) + "?wait=true", JSON.missingNode());
    }
  }

  private static String resource(String vector) {
    return "/vectors/" + RestClient.segment(vector);
  }
}
