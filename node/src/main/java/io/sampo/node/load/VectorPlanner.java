package io.sampo.node.load;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.rows.ColumnShape;
import io.sampo.node.rows.DataException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the columns that hold vectors, and matches them with the collection's vectors. */
final class VectorPlanner {
  private static final Pattern VECTOR_NAME =
      Pattern.compile("(?i)(.*[\\W_])?(vectors?|embeddings?|emb|vec)([\\W_].*)?");

  /** Shorter lists of floats, such as coordinates, are payload unless their name says otherwise. */
  private static final int MIN_DIMENSIONS = 16;

  private final Survey survey;
  private final Map<String, ColumnShape> defined;
  private final boolean exists;

  /**
   * Creates a planner for a collection that has, or was exported with, the {@code defined} vectors.
   */
  VectorPlanner(Survey survey, Map<String, ColumnShape> defined, boolean exists) {
    this.survey = survey;
    this.defined = defined;
    this.exists = exists;
  }

  /**
   * Returns the vectors by column.
   *
   * @param chosen the values of {@code --vector}, which replace the inference
   * @param payload columns that are not inferred to be vectors
   * @param needsName true if the collection gets another dense vector
   */
  Map<String, LoadPlan.Vector> plan(List<String> chosen, Set<String> payload, boolean needsName)
      throws DataException {
    var names = new LinkedHashMap<String, Optional<String>>();
    for (var option : chosen) {
      var parts = option.split("=", 2);
      names.put(
          survey.require(parts[parts.length - 1], "--vector"),
          parts.length == 2 ? Optional.of(parts[0]) : Optional.empty());
    }
    if (chosen.isEmpty()) {
      survey.columns().keySet().stream()
          .filter(this::isVector)
          .forEach(column -> names.put(column, ownName(column)));
      survey
          .export()
          .ifPresent(
              export ->
                  export
                      .vectorColumns()
                      .forEach((column, name) -> names.put(column, Optional.of(name))));
      if (survey.points()) {
        defined
            .keySet()
            .forEach(name -> names.putIfAbsent(PointRows.vectorColumn(name), Optional.of(name)));
      }
      names.keySet().removeAll(payload);
    }
    long dense =
        names.keySet().stream()
            .filter(
                column ->
                    survey
                        .profile(column)
                        .shape()
                        .filter(shape -> !shape.equals(ColumnShape.SPARSE))
                        .isPresent())
            .count();
    var vectors = new LinkedHashMap<String, LoadPlan.Vector>();
    for (var entry : names.entrySet()) {
      var vector = match(entry.getKey(), entry.getValue(), dense == 1 && !needsName);
      if (survey.columns().containsKey(entry.getKey())
          && vectors.entrySet().stream()
              .anyMatch(
                  other ->
                      other.getValue().name().equals(vector.name())
                          && survey.columns().containsKey(other.getKey()))) {
        throw new DataException(
            "Two columns would both be the vector '" + vector.name() + "'",
            "Name each with --vector NAME=COLUMN.");
      }
      vectors.put(entry.getKey(), vector);
    }
    return vectors;
  }

  private boolean isVector(String column) {
    var profile = survey.profile(column);
    return !survey.isInPayload(column)
        && profile
            .shape()
            .filter(
                shape ->
                    VECTOR_NAME.matcher(column).matches()
                        || defined.containsKey(column)
                        || (profile.holdsEmbeddings()
                            && (shape.size() >= MIN_DIMENSIONS
                                || shape.equals(ColumnShape.SPARSE))))
            .isPresent();
  }

  private Optional<String> ownName(String column) {
    if (survey.points() && column.equals(PointRows.vectorColumn("")) && defined.containsKey("")) {
      return Optional.of("");
    }
    return survey.points() && column.startsWith(PointRows.VECTOR_PREFIX)
        ? Optional.of(column.substring(PointRows.VECTOR_PREFIX.length()))
        : Optional.empty();
  }

  private LoadPlan.Vector match(String column, Optional<String> chosenName, boolean mayBeUnnamed)
      throws DataException {
    var shape =
        survey
            .profile(column)
            .shape()
            .or(() -> chosenName.map(defined::get))
            .orElseThrow(
                () ->
                    new DataException(
                        "Column '%s' holds no vectors, but %s"
                            .formatted(column, survey.profile(column).example(_ -> true)),
                        "A vector is a list of numbers, such as [0.1, 0.2]. --text COLUMN makes vectors from text."));
    var fitting =
        defined.keySet().stream().filter(name -> shape.equals(defined.get(name))).toList();
    var name =
        chosenName.orElse(
            defined.containsKey(column)
                ? column
                : fitting.size() == 1
                    ? fitting.getFirst()
                    : mayBeUnnamed && defined.isEmpty() && !shape.equals(ColumnShape.SPARSE)
                        ? ""
                        : survey.key(column));
    if ((exists || defined.containsKey(name)) && !shape.equals(defined.get(name))) {
      var others =
          defined.entrySet().stream()
              .map(vector -> "'%s' (%s)".formatted(vector.getKey(), vector.getValue()))
              .collect(Collectors.joining(", "));
      throw new DataException(
          "Column '%s' (%s) matches no vector of the collection, which has %s"
              .formatted(column, shape, others.isEmpty() ? "none" : others),
          "Map it with --vector NAME=COLUMN, leave it out with --skip, or load into a new collection.");
    }
    return new LoadPlan.Vector(name, shape);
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
