package io.sampo.node.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.admin.TextSearch;
import io.sampo.node.importer.CollectionDefinition;
import io.sampo.node.rows.ColumnShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How the columns of the input become points.
 *
 * @param collection the collection as it must be before the first point is written
 * @param present the collection as it is, if it exists
 * @param idColumn null if the rows are numbered from {@code firstId}
 * @param vectors by column
 * @param text the column that the server embeds, and the vectors that it makes of it
 * @param types by column. Other columns are loaded as they are, unless they are {@code skipped}.
 */
record LoadPlan(
    Survey survey,
    CollectionDefinition collection,
    Optional<CollectionDefinition> present,
    @Nullable String idColumn,
    long firstId,
    @Nullable String shardKeyColumn,
    Map<String, Vector> vectors,
    Optional<Text> text,
    Map<String, ColumnType> types,
    Set<String> skipped) {
  /** A vector of the collection. The unnamed one has the empty name. */
  record Vector(String name, ColumnShape shape) {}

  /** A text column, with the model and options of each vector. */
  record Text(String column, Map<String, JsonNode> documents) {
    boolean needsModel() {
      return documents.values().stream().anyMatch(document -> !TextSearch.isBm25(document));
    }
  }

  /** Describes what becomes of each column. */
  List<LoadPreview.Column> describe() {
    var columns = new ArrayList<LoadPreview.Column>();
    if (idColumn == null) {
      columns.add(new LoadPreview.Column("(row number)", "integer", "id, from " + firstId));
    }
    for (var name : survey.columns().keySet()) {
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
    if (collection.indexes().containsKey(TextSearch.path(survey.key(column)))) {
      uses.add("index");
    }
    text.filter(chosen -> chosen.column().equals(column))
        .ifPresent(
            chosen ->
                chosen
                    .documents()
                    .forEach(
                        (name, document) ->
                            uses.add(
                                "vector '%s' by %s"
                                    .formatted(name, document.path("model").asText()))));
    return String.join(", ", uses);
  }

  private String describe(String vector) {
    var dense = collection.config().at("/params/vectors");
    var distance =
        (dense.path("size").isNumber() && vector.isEmpty() ? dense : dense.path(vector))
            .path("distance")
            .asText();
    return (vector.isEmpty() ? "vector" : "vector '" + vector + "'")
        + (distance.isEmpty() ? "" : ", " + distance);
  }
}
