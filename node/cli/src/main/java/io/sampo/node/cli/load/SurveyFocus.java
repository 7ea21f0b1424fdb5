package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.rows.ColumnShape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The columns that a survey must look at more closely, because the options or the collection name
 * them.
 *
 * @param keys all columns and nested keys that are named
 * @param vectors the simplified names of the columns with vectors
 * @param texts the simplified names of the columns to search as text
 * @param indexed the simplified names of the columns with a payload index
 * @param choosesTokenizer true if this load sets up text search, so that its texts decide how words
 *     are split
 * @param exists true if the collection exists
 */
record SurveyFocus(
    List<PayloadKey> keys,
    Set<String> vectors,
    Set<String> texts,
    Set<String> indexed,
    List<String> skipped,
    boolean choosesTokenizer,
    boolean exists) {
  static SurveyFocus of(LoadOptions options, Optional<CollectionDefinition> present) {
    var recorded = present.flatMap(collection -> TextSearch.of(collection.config()));
    var vectors = new ArrayList<String>();
    options.vectors().forEach(option -> vectors.add(option.substring(option.indexOf('=') + 1)));
    var texts = new ArrayList<>(options.texts());
    options.texts().forEach(option -> texts.addAll(List.of(option.split(",", -1))));
    texts.replaceAll(String::strip);
    recorded.ifPresent(search ->
        search.vectors().keySet().stream()
            .flatMap(vector -> search.source(vector).keys().stream())
            .forEach(key -> texts.add(key.path())));
    var names = new ArrayList<>(vectors);
    names.addAll(texts);
    names.addAll(options.skip());
    Stream.of(options.id(), options.shardKey()).filter(Objects::nonNull).forEach(names::add);
    IdRecord.of(present).column().ifPresent(names::add);
    var indexed = new ArrayList<String>();
    options.indexes().forEach(option -> indexed.add(option.replaceFirst("=[^=]*$", "")));
    present.ifPresent(collection -> {
      indexed.addAll(collection.indexes().keySet());
      vectors.addAll(ColumnShape.ofCollection(collection.config()).keySet());
    });
    names.addAll(indexed);
    return new SurveyFocus(
        names.stream().map(PayloadKey::parse).distinct().toList(),
        simplify(vectors),
        simplify(texts),
        simplify(indexed),
        options.skip(),
        !options.texts().isEmpty() && recorded.isEmpty(),
        present.isPresent());
  }

  private static Set<String> simplify(List<String> names) {
    return names.stream()
        .map(name -> ColumnNames.simplify(String.join(".", PayloadKey.parse(name).parts())))
        .collect(Collectors.toSet());
  }

  /** Returns an empty profile for a column, which is called {@code key} in the payload. */
  ColumnProfile newProfile(String column, String key) {
    var names = List.of(ColumnNames.simplify(column), ColumnNames.simplify(key));
    return new ColumnProfile(
        ColumnNames.endsWithVector(column) || !Collections.disjoint(names, vectors),
        !Collections.disjoint(names, texts));
  }

  /**
   * Returns true if a column has a payload index, whose type must then fit all its values. The
   * column is called {@code key} in the payload.
   */
  boolean isIndexed(String column, String key) {
    return indexed.contains(ColumnNames.simplify(column))
        || indexed.contains(ColumnNames.simplify(key));
  }

  /**
   * Returns those of the named {@link #keys} that are nested inside a column, each with the column
   * as its root.
   */
  List<PayloadKey> inside(String column, String key) {
    var inside = new ArrayList<PayloadKey>();
    for (var named : keys) {
      var parts = named.parts();
      if (!column.equals(key) && parts.size() > 2 && named.root().equals(PointRows.PAYLOAD)) {
        parts = parts.subList(1, parts.size());
      }
      if (parts.size() > 1
          && ColumnNames.simplify(parts.getFirst()).equals(ColumnNames.simplify(key))) {
        inside.add(new PayloadKey(parts).withRoot(column));
      }
    }
    return inside;
  }
}
