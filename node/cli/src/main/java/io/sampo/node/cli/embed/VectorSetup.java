package io.sampo.node.cli.embed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.importer.CollectionDefinition;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.node.cli.rows.DataException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What a run changes in the collection's definition. Until the vector is filled, its model is
 * recorded apart from {@link TextSearch}, so that searches do not favour the points that have it.
 */
final class VectorSetup {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** A vector's model with its options, and the keys that it embeds. */
  private record Recipe(ObjectNode document, TextSource source) {
    String model() {
      return document.path("model").asText();
    }
  }

  private final EmbedTarget target;
  private final EmbedOptions options;
  private final JsonNode config;
  private final Map<String, ColumnShape> present;
  private final ColumnShape shape;
  private final Recipe recipe;

  private final boolean continues;
  private boolean hasHashes;

  /** Checks the options against the collection and the model, and changes nothing. */
  VectorSetup(EmbedTarget target, EmbedOptions options, CollectionDefinition collection)
      throws AdminException, DataException, InterruptedException {
    this.target = target;
    this.options = options;
    config = collection.config();
    present = ColumnShape.ofCollection(config);
    hasHashes = present.containsKey(options.hashVector());
    var recorded = recorded().filter(_ -> present.containsKey(options.vector()));
    if (recorded.isPresent() && !isWanted(recorded.get())) {
      requireUnused(recorded.get());
      recorded = Optional.empty();
    }
    continues = recorded.isPresent();
    recipe =
        recorded.orElse(
            new Recipe(JSON.objectNode().put("model", options.model()), options.source()));
    shape = describe();
    requireFit();
  }

  private String pendingKey() {
    return "embed_" + options.vector();
  }

  private Optional<Recipe> recorded() {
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

  /** If no point has the vector, the record may be that of a deleted one with the same name. */
  private void requireUnused(Recipe recorded) throws DataException, InterruptedException {
    var filter = JSON.objectNode();
    filter.putObject("must").put("has_vector", options.vector());
    if (target.count(filter).orElse(1) > 0) {
      throw new DataException(
          "The vector '%s' embeds %s with '%s'"
              .formatted(options.vector(), recorded.source(), recorded.model()),
          "Pass the same --text and --model to continue, or name a new --vector.");
    }
  }

  private ColumnShape describe() throws AdminException, DataException, InterruptedException {
    try {
      return ColumnShape.ofModel(target.describe(options.model()));
    } catch (AdminException e) {
      if (e.kind() == AdminException.Kind.REJECTED || e.kind() == AdminException.Kind.UNAVAILABLE) {
        throw new DataException(
            "Cannot embed with '" + options.model() + "': " + e.getMessage(),
            "Check --model and the server's inference settings.");
      }
      throw e;
    }
  }

  private void requireFit() throws DataException {
    var existing = present.getOrDefault(options.vector(), shape);
    var distance = config.at("/params/vectors").path(options.vector()).path("distance");
    if (!existing.equals(shape)) {
      throw new DataException(
          "The vector '%s' (%s) does not fit the model (%s)"
              .formatted(options.vector(), existing, shape),
          "Name a new --vector.");
    } else if (options.distance().isPresent() && shape.equals(ColumnShape.SPARSE)) {
      throw new DataException("A sparse vector has no distance", "Leave out --distance.");
    } else if (distance.isTextual()
        && !options.distance().orElse(distance.asText()).equals(distance.asText())) {
      throw new DataException(
          "The vector '%s' has the distance %s".formatted(options.vector(), distance.asText()),
          "Leave out --distance, or name a new --vector.");
    }
  }

  /** Returns true if the collection has the vector, and records that it is made in this way. */
  boolean continues() {
    return continues;
  }

  /** Returns the model and options to send with each text. */
  ObjectNode document() {
    return recipe.document();
  }

  /** Adds and records the vector, unless an earlier run has. */
  void begin(Consumer<String> warnings) throws AdminException, InterruptedException {
    if (!continues) {
      addHashes(); // its name is the longer one, so an invalid --vector changes nothing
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
      target.addVector(options.vector(), settings());
    } else if (!continues) {
      warnings.accept(
          "the vector '%s' exists; points that have it are assumed to be embedded with '%s'"
              .formatted(options.vector(), options.model()));
    }
    if (present.size() == 1 && present.containsKey("")) {
      warnings.accept(
          "responses now list a point's vectors by name, and the name of the old one is \"\"");
    }
  }

  boolean hasHashes() {
    return hasHashes;
  }

  /** Adds the vector of the hashes if it is missing. A run with nothing to write needs none. */
  void addHashes() throws AdminException, InterruptedException {
    if (!hasHashes) {
      target.addVector(options.hashVector(), Map.of("sparse", Map.of()));
      hasHashes = true;
    }
  }

  /** Forgets a deleted vector of the same name. */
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

  /** Lets searches and loads use the vector. {@code now} is the collection after the last pass. */
  void finish(CollectionDefinition now, boolean keepHashes)
      throws AdminException, InterruptedException {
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
      target.deleteVector(options.hashVector());
    }
  }
}
