package io.sampo.node.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.TextSearch;
import io.sampo.node.rows.ColumnShape;
import io.sampo.node.rows.DataException;
import io.sampo.storage.schema.TextIndexLanguages;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides which vectors the server makes from a text column, and records that in the collection's
 * metadata.
 */
record TextPlanner(Survey survey, LoadOptions options, LoadTarget target) {
  private static final String BM25_MODEL = "qdrant/bm25";
  private static final String BM25_VECTOR = "bm25";
  private static final String MODEL_VECTOR = "dense";

  /** Characters of prose per term that BM25 keeps, counting spaces and stop words. */
  private static final double CHARS_PER_TERM = 9;

  /** Returns the embedding model for a collection that is not set up for text yet. */
  Optional<String> chooseModel() throws DataException, AdminException, InterruptedException {
    if (options.model() != null) {
      return Optional.of(options.model()).filter(model -> !model.equals(LoadOptions.NO_MODEL));
    }
    var models = options.text() == null ? List.<String>of() : target.embeddingModels();
    if (models.size() > 1) {
      throw new DataException(
          "The server has several embedding models",
          "Pass --model with one of: " + String.join(", ", models) + ", or none.");
    }
    return models.stream().findFirst();
  }

  /** Returns the column to embed for a collection that is set up for text, if the input has it. */
  Optional<String> reuse(TextSearch recorded) throws DataException {
    var column =
        options.text() == null
            ? survey.find(recorded.field())
            : Optional.of(survey.require(options.text(), "--text"));
    var models =
        recorded.vectors().values().stream()
            .filter(document -> !TextSearch.isBm25(document))
            .map(document -> document.path("model").asText())
            .toList();
    boolean sameModel =
        options.model() == null
            || models.contains(options.model())
            || (models.isEmpty() && options.model().equals(LoadOptions.NO_MODEL));
    boolean sameLanguage =
        options.language() == null
            || recorded.vectors().values().stream()
                .anyMatch(
                    document ->
                        TextSearch.isBm25(document)
                            && document
                                .at("/options/language")
                                .asText("english")
                                .equalsIgnoreCase(options.language()));
    if (!sameModel
        || !sameLanguage
        || (options.text() != null && !survey.key(column.orElseThrow()).equals(recorded.field()))) {
      throw new DataException(
          "Collection '%s' is already set up to search its field '%s' with %s"
              .formatted(options.collection(), recorded.field(), recorded.vectors().values()),
          "Leave out --text, --model and --language, or load into a new collection.");
    }
    return column.filter(name -> survey.key(name).equals(recorded.field()));
  }

  /**
   * Adds the vectors for a text column to a collection's {@code config}. One that exists must have
   * them already.
   */
  TextSearch define(String column, Optional<String> model, ObjectNode config, boolean exists)
      throws DataException, AdminException, InterruptedException {
    var documents = new TreeMap<String, JsonNode>();
    var bm25 = config.objectNode().put("model", BM25_MODEL);
    var settings =
        bm25.putObject("options")
            .put(
                "avg_len",
                Math.max(1, Math.round(survey.profile(column).meanChars() / CHARS_PER_TERM)));
    if (options.language() != null) {
      settings.put("language", requireLanguage(options.language().toLowerCase(Locale.ROOT)));
    }
    documents.put(BM25_VECTOR, bm25);
    if (add(config, new LoadPlan.Vector(BM25_VECTOR, ColumnShape.SPARSE), exists)) {
      config.withObject("/params/sparse_vectors/" + BM25_VECTOR).put("modifier", "idf");
    }
    if (model.isPresent()) {
      documents.put(MODEL_VECTOR, config.objectNode().put("model", model.get()));
      var shape =
          options.dimensions() != null
              ? new ColumnShape(ColumnShape.Kind.DENSE, options.dimensions())
              : target.shapeOf(model.get());
      add(config, new LoadPlan.Vector(MODEL_VECTOR, shape), exists);
    }
    var search = new TextSearch(survey.key(column), documents, Map.of());
    config.withObjectProperty("metadata").set(TextSearch.METADATA_KEY, search.toMetadata());
    return search;
  }

  private static String requireLanguage(String language) throws DataException {
    // The server would accept any name, and use neither stop words nor a stemmer for an unknown
    // one.
    if (!language.equals("none")
        && !TextIndexLanguages.STOPWORDS.containsKey(language)
        && !TextIndexLanguages.SNOWBALL.containsKey(language)) {
      throw new DataException(
          "BM25 does not know the language '" + language + "'",
          "Name it in English, such as --language german, or pass --language none.");
    }
    return language;
  }

  /** Returns true if the vector is new. */
  private boolean add(ObjectNode config, LoadPlan.Vector vector, boolean exists)
      throws DataException {
    var present = ColumnShape.ofCollection(config).get(vector.name());
    if (exists ? !vector.shape().equals(present) : present != null) {
      throw new DataException(
          "--text needs the vector '%s' (%s), which %s"
              .formatted(
                  vector.name(),
                  vector.shape(),
                  exists ? "the collection lacks" : "the input has too"),
          exists
              ? "Load into a new collection"
                  + (vector.name().equals(MODEL_VECTOR) ? ", or pass --model none." : ".")
              : "Rename the input's vector with --vector NAME=COLUMN, or --skip it.");
    }
    VectorPlanner.define(config, vector, "Cosine");
    return present == null;
  }
}
