package io.sampo.node.cli.load;

import static io.sampo.node.cli.admin.TextSearch.BM25_VECTOR;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.storage.schema.TextIndexLanguages;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Decides which vectors the server makes from columns of text, and records that in the collection's
 * metadata.
 */
record TextPlanner(
    Survey survey, LoadOptions options, LoadTarget target, Consumer<String> warnings) {
  private static final String BM25_MODEL = "qdrant/bm25";

  private static final String MODEL_VECTOR = "dense";
  private static final String MULTILINGUAL = "multilingual";
  private static final Set<String> UNSPACED_LANGUAGES =
      Set.of("chinese", "japanese", "thai", "lao", "khmer", "burmese");

  /**
   * The average characters of prose per term that BM25 keeps, including spaces and stop words. It
   * converts a text's length to BM25's {@code avg_len}.
   */
  private static final double CHARS_PER_TERM = 9;

  private static final double UNSPACED_CHARS_PER_TERM = 2.5;

  /**
   * The share of texts in a script without spaces from which the multilingual tokenizer is chosen.
   * That tokenizer drops numbers, which a few foreign names do not justify.
   */
  private static final double MIN_UNSPACED_SHARE = 0.01;

  /**
   * Returns the embedding model for a collection that has no text search yet: that of {@code
   * --model}, or else the server's only one.
   */
  Optional<String> chooseModel() {
    if (options.model() != null) {
      return Optional.of(options.model()).filter(model -> !model.equals(LoadOptions.NO_MODEL));
    }
    var models = options.texts().isEmpty() ? List.<String>of() : target.embeddingModels();
    if (models.size() > 1) {
      throw CommandFailure.usage(
          "The server has several embedding models",
          "Pass --model with one of: " + String.join(", ", models) + ", or none.");
    }
    return models.stream().findFirst();
  }

  /** Returns the columns of {@code --text}. */
  private List<String> columns() {
    var columns = new LinkedHashSet<String>();
    for (var option : options.texts()) {
      for (var name :
          survey.find(option).isPresent() ? List.of(option) : List.of(option.split(",", -1))) {
        columns.add(survey.require(name, "--text"));
      }
    }
    return List.copyOf(columns);
  }

  private TextSource source() {
    return new TextSource(columns().stream().map(survey::payloadKey).toList());
  }

  /** Checks that the options agree with a collection that is set up for text. */
  void requireSame(TextSearch recorded) {
    var documents = recorded.vectors().values();
    var models =
        documents.stream()
            .filter(document -> !TextSearch.isBm25(document))
            .map(document -> document.path("model").asText())
            .toList();
    boolean sameModel =
        options.model() == null
            || models.contains(options.model())
            || (models.isEmpty() && options.model().equals(LoadOptions.NO_MODEL));
    boolean sameLanguage =
        options.language() == null
            || documents.stream()
                .filter(TextSearch::isBm25)
                .map(document -> document.at("/options/language").asText("english"))
                .anyMatch(options.language()::equalsIgnoreCase);
    var sources = recorded.vectors().keySet().stream().map(recorded::source).toList();
    if (!sameModel || !sameLanguage || !(options.texts().isEmpty() || sources.contains(source()))) {
      throw CommandFailure.usage(
          "Collection '%s' is already set up to search its field %s with %s"
              .formatted(options.collection(), sources.getFirst(), documents),
          "Leave out --text, --model and --language, or load into a new collection. 'sampo embed' adds a model.");
    }
  }

  /**
   * Adds the vectors for {@code --text} to a collection's {@code config}, unless it has them.
   *
   * @param present the vectors that the collection had before this load
   * @param hasPoints true if other programs may have filled those vectors. Their settings are then
   *     left unchanged.
   */
  TextSearch define(
      Optional<String> model,
      ObjectNode config,
      Set<String> present,
      boolean hasPoints,
      String distance) {
    boolean isUnused = !hasPoints || !present.contains(BM25_VECTOR);
    var search = TextSearch.of(BM25_VECTOR, newBm25Document(isUnused), source());
    add(config, new LoadPlan.Vector(BM25_VECTOR, ColumnShape.SPARSE), present, distance);
    var settings = config.withObject("/params/sparse_vectors/" + BM25_VECTOR);
    if (isUnused && !settings.hasNonNull("modifier")) {
      settings.put("modifier", "idf");
    }
    if (model.isPresent()) {
      search = search.with(MODEL_VECTOR, config.objectNode().put("model", model.get()), source());
      var shape =
          options.dimensions() != null
              ? new ColumnShape(ColumnShape.Kind.DENSE, options.dimensions())
              : target.describeModel(model.get());
      add(config, new LoadPlan.Vector(MODEL_VECTOR, shape), present, distance);
      if (hasPoints && present.contains(MODEL_VECTOR)) {
        warnings.accept(
            "the vector '%s' exists, and the rows' texts replace it with embeddings of '%s'; --model none keeps it"
                .formatted(MODEL_VECTOR, model.get()));
      }
    }
    config.withObjectProperty("metadata").set(TextSearch.METADATA_KEY, search.toMetadata());
    return search;
  }

  private ObjectNode newBm25Document(boolean choosesTokens) {
    var profiles = columns().stream().map(survey::profile).toList();
    double share =
        profiles.stream()
            .mapToDouble(text -> text.unspacedTexts() / (double) Math.max(1, text.values()))
            .max()
            .orElse(0);
    long chars = profiles.stream().mapToLong(ColumnProfile::meanChars).sum();
    var document = JsonNodeFactory.instance.objectNode().put("model", BM25_MODEL);
    var settings =
        document
            .putObject("options")
            .put(
                "avg_len",
                Math.max(
                    1,
                    Math.round(chars / (share > 0.5 ? UNSPACED_CHARS_PER_TERM : CHARS_PER_TERM))));
    var language = Objects.requireNonNullElse(options.language(), "").toLowerCase(Locale.ROOT);
    if (options.language() != null) {
      settings.put("language", requireLanguage(language));
    }
    if (choosesTokens) {
      settings.put("ascii_folding", true);
      if (share >= MIN_UNSPACED_SHARE || UNSPACED_LANGUAGES.contains(language)) {
        settings.put("tokenizer", MULTILINGUAL);
      }
    }
    return document;
  }

  private static String requireLanguage(String language) {
    // Check the name here, because the server accepts any. For one that it does not know, it would
    // silently use neither stop words nor a stemmer.
    if (!language.equals("none")
        && !UNSPACED_LANGUAGES.contains(language)
        && !TextIndexLanguages.STOPWORDS.containsKey(language)
        && !TextIndexLanguages.SNOWBALL.containsKey(language)) {
      throw CommandFailure.usage(
          "BM25 does not know the language '" + language + "'",
          "Name it in English, such as --language german, or pass --language none.");
    }
    return language;
  }

  private static void add(
      ObjectNode config, LoadPlan.Vector vector, Set<String> present, String distance) {
    var shape = ColumnShape.ofCollection(config).get(vector.name());
    if (shape != null && !present.contains(vector.name())) {
      throw CommandFailure.usage(
          "--text needs the vector '%s' (%s), which the input has too"
              .formatted(vector.name(), vector.shape()),
          "Rename the input's vector with --vector NAME=COLUMN, or --skip it.");
    } else if (shape != null && !shape.equals(vector.shape())) {
      throw CommandFailure.usage(
          "--text needs the vector '%s' (%s), but the collection's is another (%s)"
              .formatted(vector.name(), vector.shape(), shape),
          "Load into a new collection"
              + (vector.name().equals(MODEL_VECTOR) ? ", or pass --model none." : "."));
    }
    VectorPlanner.define(config, vector, distance);
  }

  /**
   * Returns the text vectors for which the input has a text, and adds the vectors of their hashes
   * to the {@code config}. It warns if their settings will make a search miss words.
   */
  List<LoadPlan.Text> plan(TextSearch search, ObjectNode config, boolean hasPoints) {
    var defined = ColumnShape.ofCollection(config).keySet();
    var exported =
        survey
            .export()
            .filter(_ -> survey.onlyExports())
            .map(header -> header.collection().config())
            .filter(theirs -> TextSearch.of(theirs).isPresent())
            .map(theirs -> ColumnShape.ofCollection(theirs).keySet())
            .orElse(Set.of());
    var texts = new ArrayList<LoadPlan.Text>();
    search
        .vectors()
        .forEach((vector, document) -> {
          var source = search.source(vector);
          var columns = new LinkedHashMap<PayloadKey, String>();
          source
              .keys()
              .forEach(key -> survey.find(key).ifPresent(column -> columns.put(key, column)));
          boolean isExported = exported.contains(vector);
          if ((!columns.isEmpty() || mayMergeOver(source))
              && defined.contains(vector)
              && (hasPoints || !isExported)) {
            var hashes = new LoadPlan.Vector(TextSearch.HASH_PREFIX + vector, ColumnShape.SPARSE);
            if (!isExported) {
              VectorPlanner.define(config, hashes, "");
            }
            boolean hasHashes = !isExported || defined.contains(hashes.name());
            texts.add(new LoadPlan.Text(vector, document, source, columns, isExported, hasHashes));
          }
        });
    texts.stream()
        .filter(text -> !text.needsModel() && !text.isExported())
        .forEach(text -> checkBm25(text, config));
    return texts;
  }

  /**
   * Returns true if a merge could change a source although no column has its text: a column may
   * replace the object that contains one of its keys.
   */
  private boolean mayMergeOver(TextSource source) {
    return options.merge()
        && survey.columns().keySet().stream()
            .map(column -> survey.payloadKey(column).root())
            .anyMatch(root -> source.keys().stream().anyMatch(key -> key.root().equals(root)));
  }

  private void checkBm25(LoadPlan.Text text, JsonNode config) {
    if (!config
        .at("/params/sparse_vectors")
        .path(text.vector())
        .path("modifier")
        .asText()
        .equals("idf")) {
      warnings.accept(
          "the vector '%s' lacks the modifier idf, so rare words do not rank first; set it in the collection's sparse_vectors"
              .formatted(text.vector()));
    }
    long unspaced =
        text.columns().values().stream()
            .mapToLong(column -> survey.profile(column).unspacedTexts())
            .sum();
    if (unspaced > 0 && !text.document().at("/options/tokenizer").asText().equals(MULTILINGUAL)) {
      warnings.accept(
          "some texts of %s are in a script without spaces, whose words a search will not find; load a new collection with --language chinese, japanese or thai for that"
              .formatted(text.source()));
    }
  }
}
