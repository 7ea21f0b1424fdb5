package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.rows.ColumnShape;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How to search a collection by text, as stored in its metadata.
 *
 * @param field the top-level payload key of the text, or of its first part
 * @param vectors by vector name, the model and options of the document to send for it
 * @param sources by vector name, what it embeds if that is not just {@code field}
 */
public record TextSearch(
    String field, Map<String, JsonNode> vectors, Map<String, TextSource> sources) {
  public static final String METADATA_KEY = "text_search";

  /** The name of the BM25 vector that a load adds. */
  public static final String BM25_VECTOR = "bm25";

  /** Starts the name of a vector that holds the {@link TextHash} of another one. */
  public static final String HASH_PREFIX = "sampo_hash_";

  /**
   * The hits that each vector contributes to a fusion, and that a reranker scores, unless more are
   * wanted.
   */
  private static final int MIN_CANDIDATES = 50;

  /** A text of lower characters is always normalized. */
  private static final char FIRST_COMBINING_MARK = '\u0300';

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** Returns the settings of a collection's first vector of a text. */
  public static TextSearch of(String vector, JsonNode document, TextSource source) {
    return new TextSearch(source.keys().getFirst().root(), Map.of(), Map.of())
        .with(vector, document, source);
  }

  /** Reads the settings from a collection's {@code config}, without vectors that were deleted. */
  public static Optional<TextSearch> of(JsonNode config) {
    var stored = config.path("metadata").path(METADATA_KEY);
    var vectors = new TreeMap<String, JsonNode>();
    stored.path("vectors").forEachEntry(vectors::put);
    var sources = new TreeMap<String, TextSource>();
    stored
        .path("sources")
        .forEachEntry((vector, paths) -> {
          if (paths.isArray() && !paths.isEmpty()) {
            sources.put(
                vector, TextSource.parse(paths.valueStream().map(JsonNode::asText).toList()));
          }
        });
    if (config.has("params")) {
      vectors.keySet().retainAll(ColumnShape.ofCollection(config).keySet());
      sources.keySet().retainAll(vectors.keySet());
    }
    boolean valid =
        stored.path("field").isTextual()
            && !vectors.isEmpty()
            && vectors.values().stream().allMatch(document -> document.path("model").isTextual());
    return valid
        ? Optional.of(new TextSearch(stored.path("field").asText(), vectors, sources))
        : Optional.empty();
  }

  /** Returns true if a document needs no model server. */
  public static boolean isBm25(JsonNode document) {
    return document.path("model").asText().matches("(?i)(qdrant/)?bm25");
  }

  /** Returns the payload keys that a vector embeds. */
  public TextSource source(String vector) {
    return sources.getOrDefault(vector, new TextSource(List.of(PayloadKey.of(field))));
  }

  /** Returns the keys that hits show, and that a reranker reads: those of all vectors. */
  public List<PayloadKey> keys() {
    return vectors.keySet().stream()
        .flatMap(vector -> source(vector).keys().stream())
        .distinct()
        .toList();
  }

  /** Adds a vector, or replaces the one of that name. */
  public TextSearch with(String vector, JsonNode document, TextSource source) {
    var documents = new TreeMap<>(vectors);
    documents.put(vector, document);
    var others = new TreeMap<>(sources);
    others.put(vector, source);
    others.remove(vector, new TextSource(List.of(PayloadKey.of(field))));
    return new TextSearch(field, documents, others);
  }

  public ObjectNode toMetadata() {
    var stored = JSON.objectNode().put("field", field);
    stored.putObject("vectors").setAll(vectors);
    sources.forEach((vector, source) -> {
      var paths = stored.withObjectProperty("sources").putArray(vector);
      source.keys().forEach(key -> paths.add(key.path()));
    });
    return stored;
  }

  /**
   * Returns a text as it is embedded. An accent must match whether or not it was typed as a
   * separate character.
   */
  public static String normalize(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= FIRST_COMBINING_MARK) {
        return Normalizer.normalize(text, Normalizer.Form.NFC);
      }
    }
    return text;
  }

  /** Returns the payload path that names a top-level key. */
  public static String path(String key) {
    return key.matches("[\\w-]+") ? key : '"' + key + '"';
  }

  /**
   * Returns the body of a query: one search per vector, fused by rank, and then reranked.
   *
   * @param maxLimit the most hits that strict mode allows any of its steps
   */
  public ObjectNode query(
      String text, int limit, int maxLimit, Optional<JsonNode> filter, Optional<String> reranker) {
    int candidates = Math.max(limit, Math.min(MIN_CANDIDATES, maxLimit));
    var searches = JSON.arrayNode();
    vectors.forEach((name, document) -> {
      var search = searches.addObject().put("using", name).put("limit", candidates);
      search.set("query", document.<ObjectNode>deepCopy().put("text", normalize(text)));
      filter.ifPresent(condition -> search.set("filter", condition));
    });
    var query = (ObjectNode) searches.get(0);
    if (searches.size() > 1) {
      query = JSON.objectNode().put("limit", candidates).set("prefetch", searches);
      query.putObject("query").put("fusion", "rrf");
    }
    if (reranker.isPresent()) {
      query = JSON.objectNode().set("prefetch", query);
      var paths = JSON.arrayNode();
      keys().forEach(key -> paths.add(key.path()));
      query
          .putObject("query")
          .put("text", text)
          .put("model", reranker.get())
          .putObject("options")
          .set("field", paths.size() == 1 ? paths.get(0) : paths);
    }
    return query.put("limit", limit);
  }
}
