package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.ColumnShape;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds the columns that hold vectors, and matches them with the collection's vectors.
 *
 * @param defined the vectors that the collection has, or was exported with
 * @param fromText those of them that the server makes from text
 * @param isOpen true if a column may add a new vector to the collection without {@code --vector}
 */
record VectorPlanner(
    Survey survey,
    StoredPayloads stored,
    Map<String, ColumnShape> defined,
    Set<String> fromText,
    boolean isOpen,
    Consumer<String> warnings) {
  /**
   * The fewest floats that a list needs to be inferred as a vector. Shorter ones, such as
   * coordinates, are payload unless the column's name suggests a vector.
   */
  private static final int MIN_DIMENSIONS = 16;

  private static final Set<String> PINECONE_COLUMNS =
      Set.of("id", "values", "sparse_values", "sparseValues", "metadata", "score", "blob");

  /**
   * Returns the vectors by column.
   *
   * @param chosen the values of {@code --vector}, which replace the inference
   * @param payload columns that are not inferred to be vectors
   * @param needsName true if the collection cannot get an unnamed vector
   */
  Map<String, LoadPlan.Vector> plan(List<String> chosen, Set<String> payload, boolean needsName) {
    var names = chosen.isEmpty() ? infer(payload) : parse(chosen);
    long dense =
        names.keySet().stream()
            .flatMap(column -> survey.profile(column).vectors().shape().stream())
            .filter(shape -> !shape.equals(ColumnShape.SPARSE))
            .count();
    var vectors = new LinkedHashMap<String, LoadPlan.Vector>();
    var taken = new HashSet<String>();
    for (var entry : names.entrySet()) {
      var vector =
          match(entry.getKey(), entry.getValue(), dense == 1 && !needsName, !chosen.isEmpty());
      if (survey.profile(entry.getKey()).values() > 0 && !taken.add(vector.name())) {
        throw CommandFailure.usage(
            "Two columns would both be the vector '" + vector.name() + "'",
            "Name each with --vector NAME=COLUMN.");
      }
      vectors.put(entry.getKey(), vector);
    }
    var roots = vectors.keySet().stream().map(survey::root).collect(Collectors.toSet());
    for (var column : survey.names()) {
      if (!vectors.containsKey(column)
          && !roots.contains(column)
          && !payload.contains(column)
          && !payload.contains(survey.root(column))
          && !survey.isInPayload(column)) {
        explainPayload(column, chosen.isEmpty());
      }
    }
    return vectors;
  }

  private Map<String, Optional<String>> parse(List<String> chosen) {
    var names = new LinkedHashMap<String, Optional<String>>();
    for (var option : chosen) {
      var parts = option.split("=", 2);
      var column = survey.require(parts[parts.length - 1], "--vector");
      var name = parts.length == 2 ? Optional.of(parts[0]) : Optional.<String>empty();
      var earlier = names.put(column, name);
      if (earlier != null && !earlier.equals(name)) {
        warnings.accept(
            "--vector names the column '" + column + "' twice, and only the last counts");
      }
    }
    return names;
  }

  private Map<String, Optional<String>> infer(Set<String> payload) {
    var names = new LinkedHashMap<String, Optional<String>>();
    survey.columns().keySet().stream()
        .filter(column -> isVector(column) && !payload.contains(column))
        .forEach(column -> names.put(column, ownName(column)));
    boolean hasTopLevel = !names.isEmpty();
    for (var column : survey.nested().keySet()) {
      var root = survey.root(column);
      if (isVector(column)
          && ColumnNames.mentionsVector(column)
          && !payload.contains(root)
          && !names.containsKey(root)
          && (!hasTopLevel || ColumnNames.endsWithVector(root))) {
        names.put(column, Optional.empty());
      }
    }
    survey
        .export()
        .ifPresent(export ->
            export.vectorColumns().forEach((column, name) -> names.put(column, Optional.of(name))));
    if (survey.points()) {
      defined
          .keySet()
          .forEach(name -> names.putIfAbsent(PointRows.vectorColumn(name), Optional.of(name)));
    }
    names.keySet().removeAll(payload);
    return names;
  }

  private boolean isVector(String column) {
    var profile = survey.profile(column).vectors();
    var shape = profile.shape().orElse(null);
    if (shape == null || survey.isInPayload(column)) {
      return false;
    } else if (profile.isUniform()
        && ColumnNames.findSimilar(column, defined.keySet()).isPresent()) {
      return true;
    }
    boolean isNamed = ColumnNames.mentionsVector(column);
    // If the collection has this key in its payloads, an earlier load has made it payload. It stays
    // so, unless its name suggests a vector and the collection can take one of this shape.
    if (!stored.kinds(survey.payloadKey(column)).isEmpty()
        && !(isNamed && (isOpen || defined.containsValue(shape)))) {
      return false;
    }
    return isNamed
        || (profile.holdsEmbeddings()
            && (shape.size() >= MIN_DIMENSIONS
                || shape.equals(ColumnShape.SPARSE)
                || (column.equals("values") && isFromPinecone())));
  }

  private boolean isFromPinecone() {
    return survey.columns().containsKey("id")
        && PINECONE_COLUMNS.containsAll(survey.columns().keySet());
  }

  /** Reports a column that stays payload although its name or its values suggest vectors. */
  private void explainPayload(String column, boolean inferred) {
    var profile = survey.profile(column).vectors();
    var problem = profile.problem();
    boolean isNamed = ColumnNames.mentionsVector(column);
    boolean isCertain = ColumnNames.isJustVector(column);
    // A name that ends in "embedding" deserves a warning, because unlike "vector" that word has no
    // other meaning.
    boolean isEmbedding = column.matches("(?is).*embeddings?");
    if (inferred && problem.isPresent() && (isCertain || (isNamed && profile.isShortened()))) {
      throw CommandFailure.usage(
          "Column '%s' cannot be read as vectors: %s".formatted(column, problem.get()),
          "Save them as lists of numbers, such as with tolist() in Python. Or pass --skip '%s', or --type '%s=text'."
              .formatted(column, column));
    } else if (problem.isPresent()
        && (ColumnNames.endsWithVector(column)
            || defined.containsKey(column)
            || profile.isShortened())) {
      warnings.accept("column '%s' is payload, because %s".formatted(column, problem.get()));
    } else if (inferred && isNamed && profile.shape().isPresent()) {
      warnings.accept(
          "column '%s' is payload; --vector 'NAME=%s' makes it a vector".formatted(column, column));
    } else if (inferred && (isCertain || isEmbedding) && survey.export().isEmpty()) {
      warnings.accept(
          "column '%s' is payload, because %s"
              .formatted(
                  column,
                  profile.isFilled()
                      ? survey.profile(column).example(_ -> true) + " is not a vector"
                      : "all its values are empty"));
    }
  }

  private Optional<String> ownName(String column) {
    if (survey.points() && column.equals(PointRows.vectorColumn("")) && defined.containsKey("")) {
      return Optional.of("");
    }
    return survey.points() && column.startsWith(PointRows.VECTOR_PREFIX)
        ? Optional.of(column.substring(PointRows.VECTOR_PREFIX.length()))
        : Optional.empty();
  }

  private LoadPlan.Vector match(
      String column, Optional<String> givenName, boolean mayBeUnnamed, boolean isChosen) {
    var profile = survey.profile(column);
    var shape =
        profile
            .vectors()
            .shape()
            .or(() -> givenName.map(defined::get))
            .orElseThrow(() ->
                CommandFailure.usage(
                    "Column '%s' holds no vectors, but %s"
                        .formatted(
                            column, profile.vectors().problem().orElse(profile.example(_ -> true))),
                    "A vector is a list of numbers, such as [0.1, 0.2]. --text COLUMN makes vectors from text."));
    var name = givenName.orElseGet(() -> chooseName(column, shape, mayBeUnnamed));
    boolean mayAdd = isOpen || (isChosen && givenName.isPresent() && !name.isEmpty());
    if ((!mayAdd || defined.containsKey(name)) && !shape.equals(defined.get(name))) {
      var others =
          defined.entrySet().stream()
              .map(vector -> "'%s' (%s)".formatted(vector.getKey(), vector.getValue()))
              .collect(Collectors.joining(", "));
      throw CommandFailure.usage(
          "Column '%s' (%s) matches no vector of the collection, which has %s"
              .formatted(column, shape, others.isEmpty() ? "none" : others),
          "Map it to a present or a new vector with --vector NAME=COLUMN, or leave it out with --skip.");
    }
    return new LoadPlan.Vector(name, shape);
  }

  private String chooseName(String column, ColumnShape shape, boolean mayBeUnnamed) {
    var key = survey.payloadKey(column).parts().getLast();
    var similar =
        defined.containsKey(key)
            ? Optional.of(key)
            : ColumnNames.findSimilar(key, defined.keySet());
    if (similar.isPresent()) {
      return similar.get();
    }
    var fitting =
        defined.keySet().stream()
            .filter(
                name -> shape.equals(defined.get(name)) && !name.startsWith(TextSearch.HASH_PREFIX))
            .toList();
    // Prefer the vectors that are not made from text. A sparse column never matches a text vector:
    // all sparse vectors have the same shape, but another model's indices stand for other words.
    if (shape.equals(ColumnShape.SPARSE) || !fromText.containsAll(fitting)) {
      fitting = fitting.stream().filter(name -> !fromText.contains(name)).toList();
    }
    if (fitting.size() != 1) {
      return mayBeUnnamed && defined.isEmpty() && !shape.equals(ColumnShape.SPARSE) ? "" : key;
    }
    var name = fitting.getFirst();
    if (fromText.contains(name)) {
      warnings.accept(
          "column '%s' becomes the vector '%s', which is searched with the collection's model; if another model made it, pass --vector 'NAME=%s'"
              .formatted(column, name, column));
    } else if (!name.isEmpty() && !ColumnNames.isJustVector(key)) {
      warnings.accept(
          "column '%s' becomes the vector '%s', the only one of its size; --vector NAME=COLUMN names another"
              .formatted(column, name));
    }
    return name;
  }

  /** Adds a vector to a collection's {@code config}, unless it has one of that name. */
  static void define(ObjectNode config, LoadPlan.Vector vector, String distance) {
    if (ColumnShape.ofCollection(config).containsKey(vector.name())) {
      return;
    }
    var params = config.withObjectProperty("params");
    if (vector.shape().equals(ColumnShape.SPARSE)) {
      params.withObjectProperty("sparse_vectors").putObject(vector.name());
      return;
    }
    if (params.at("/vectors/size").isNumber()) {
      var unnamed = params.remove("vectors");
      params.putObject("vectors").set("", unnamed);
    }
    var named = params.withObjectProperty("vectors");
    var dense = vector.name().isEmpty() && named.isEmpty() ? named : named.putObject(vector.name());
    dense.put("size", vector.shape().size()).put("distance", distance);
    if (vector.shape().kind() == ColumnShape.Kind.MULTI) {
      dense.putObject("multivector_config").put("comparator", "max_sim");
    }
  }
}
