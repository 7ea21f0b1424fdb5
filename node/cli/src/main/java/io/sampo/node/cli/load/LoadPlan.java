package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.rows.ColumnShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the columns of the input become points.
 *
 * @param collection the collection as it must be before the first point is written
 * @param present the collection as it is, if it exists
 * @param idColumn null if the rows are numbered from {@code firstId}
 * @param vectors by column, the vector that it holds
 * @param texts the text vectors that columns have a text for
 * @param types by column, its type in the payload. Other columns are loaded as they are, unless
 *     they are {@code skipped}.
 * @param merge keeps the payload keys of stored points that their rows lack
 */
record LoadPlan(
    Survey survey,
    CollectionDefinition collection,
    Optional<CollectionDefinition> present,
    @Nullable String idColumn,
    long firstId,
    @Nullable String shardKeyColumn,
    Map<String, Vector> vectors,
    List<Text> texts,
    Map<String, ColumnType> types,
    Set<String> skipped,
    StoredPayloads stored,
    boolean merge) {
  /** A vector of the collection. The unnamed one has the empty name. */
  record Vector(String name, ColumnShape shape) {}

  /**
   * A vector that the server makes from text.
   *
   * @param document the model and its options, without a text
   * @param columns by payload key of the source, the input's column, if it has one
   * @param isExported true if the input is an export with this vector. A row that lacks it is then
   *     embedded only if it changes the text of a stored point.
   * @param hasHashes true if the collection keeps the hashes of this vector's texts
   */
  record Text(
      String vector,
      JsonNode document,
      TextSource source,
      Map<PayloadKey, String> columns,
      boolean isExported,
      boolean hasHashes) {
    String hashVector() {
      return TextSearch.HASH_PREFIX + vector;
    }

    boolean needsModel() {
      return !TextSearch.isBm25(document);
    }
  }

  /**
   * Returns true if the collection may have had points before the load, which rows could overwrite.
   */
  boolean hasPoints() {
    return stored.hasPoints();
  }

  /** Returns the names of the vectors that the input has a column or a text for. */
  Set<String> filledVectors() {
    return Stream.concat(
            vectors.values().stream().map(Vector::name), texts.stream().map(Text::vector))
        .collect(Collectors.toSet());
  }

  /** Returns the names of the vectors that the collection had before the load. */
  Set<String> presentVectors() {
    return present.map(found -> ColumnShape.ofCollection(found.config()).keySet()).orElse(Set.of());
  }

  /**
   * Returns the collection's vectors of hashes whose model it does not record. They may be left
   * from another model, so they must not spare a text.
   */
  List<String> outdatedHashes() {
    var recorded =
        present
            .flatMap(found -> TextSearch.of(found.config()))
            .map(TextSearch::vectors)
            .orElse(Map.of());
    return texts.stream()
        .filter(text -> !recorded.containsKey(text.vector()))
        .map(Text::hashVector)
        .filter(presentVectors()::contains)
        .toList();
  }

  /** Returns the vectors without those of hashes, which no input is expected to have. */
  static Set<String> withoutHashes(Set<String> vectors) {
    var others = new TreeSet<>(vectors);
    others.removeIf(name -> name.startsWith(TextSearch.HASH_PREFIX));
    return others;
  }

  /**
   * Returns the text vectors for which every row's text goes to a model, unless it is unchanged.
   */
  List<Text> modelTexts() {
    return texts.stream()
        .filter(text -> text.needsModel() && !text.isExported())
        .filter(text ->
            vectors.values().stream().noneMatch(column -> column.name().equals(text.vector())))
        .toList();
  }

  /** Returns the source of each of the collection's text vectors. */
  Map<String, TextSource> textSources() {
    return TextSearch.of(collection.config())
        .map(search ->
            search.vectors().keySet().stream()
                .collect(Collectors.toMap(name -> name, search::source)))
        .orElse(Map.of());
  }

  /** Describes what becomes of each column. */
  List<LoadPreview.Column> describe() {
    var columns = new ArrayList<LoadPreview.Column>();
    if (idColumn == null) {
      columns.add(new LoadPreview.Column("(row number)", "integer", "id, from " + firstId));
    }
    for (var name : survey.names()) {
      var vector = vectors.get(name);
      var type = vector != null ? vector.shape() : types.get(name);
      columns.add(
          new LoadPreview.Column(name, type == null ? "-" : type.toString(), use(name, vector)));
    }
    return columns;
  }

  private String use(String column, @Nullable Vector vector) {
    if (skipped.contains(column)) {
      return "skipped";
    } else if (vector != null) {
      return describe(vector.name());
    }
    var uses = new ArrayList<String>();
    uses.add(
        column.equals(idColumn) ? "id" : column.equals(shardKeyColumn) ? "shard key" : "payload");
    if (collection.indexes().containsKey(survey.payloadKey(column).path())) {
      uses.add("index");
    }
    for (var text : texts) {
      if (text.columns().containsValue(column)) {
        uses.add(
            "vector '%s' by %s".formatted(text.vector(), text.document().path("model").asText()));
      }
    }
    return String.join(", ", uses);
  }

  private String describe(String vector) {
    var params = collection.denseVectors().get(vector);
    var distance = params == null ? "" : params.path("distance").asText();
    return (vector.isEmpty() ? "vector" : "vector '" + vector + "'")
        + (distance.isEmpty() ? "" : ", " + distance);
  }
}
