package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.rows.BadValueException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Combines the rows that have one id into one change of their point, with the same effect as
 * writing them in order.
 *
 * @param sources the source of each of the collection's text vectors, even if the input has no
 *     column for it
 */
record PointMerger(
    LoadPlan plan, PointMapper mapper, Map<String, TextSource> sources, Set<String> allVectors) {
  PointMerger(LoadPlan plan, PointMapper mapper, Set<String> allVectors) {
    this(plan, mapper, plan.textSources(), allVectors);
  }

  /**
   * The change of one point.
   *
   * @param point the vectors and payload to write
   * @param emptied the vectors to delete, because their text is now blank
   */
  record Change(LoadPoint point, Set<String> emptied) {}

  /**
   * Combines the rows of one id, in order.
   *
   * @param stored the stored point's payload, or null if there is no such point
   */
  Change combine(List<LoadPoint> rows, @Nullable Map<String, @Nullable Object> stored)
      throws BadValueException {
    var first = rows.getFirst();
    var sum =
        new LoadPoint(
            first.row(),
            first.id(),
            first.shardKey(),
            new LinkedHashMap<>(),
            new LinkedHashMap<>(),
            new HashMap<>());
    var change = new Change(sum, new TreeSet<>());
    Map<String, @Nullable Object> kept = stored != null && plan.merge() ? stored : Map.of();
    for (var row : rows) {
      if (!plan.merge()) {
        dropRemovedTexts(row, stored == null ? Map.of() : stored, change);
        sum.payload().clear();
        sum.texts().clear();
      }
      var payload = sum.payload();
      row.payload()
          .forEach((key, value) ->
              payload.put(key, NestedKeys.merge(payload.getOrDefault(key, kept.get(key)), value)));
      sum.texts().putAll(row.texts());
      var vectors = new LinkedHashMap<>(row.vectors());
      for (var text : plan.texts()) {
        if (text.source().keys().stream().anyMatch(row.texts()::containsKey)
            && (!text.isExported() || replacesVector(text, row, sum, stored))) {
          var content = text.source().join(key -> sum.texts().getOrDefault(key, key.find(kept)));
          mapper.embed(text, content, vectors);
          drop(text.vector(), change);
        }
      }
      sum.vectors().putAll(vectors);
    }
    change.emptied().removeAll(sum.vectors().keySet());
    return change;
  }

  /**
   * Marks for deletion the text vectors whose text a row removes by replacing the payload. A vector
   * stays if its text is neither stored nor a column of the input, as after a load with {@code
   * --skip}, because the row then does not change that text.
   */
  private void dropRemovedTexts(
      LoadPoint row, Map<String, @Nullable Object> stored, Change change) {
    sources.forEach((vector, source) -> {
      if (lacksText(row, vector, source)
          && (embeds(vector)
              || hasText(stored, source)
              || hasText(change.point().payload(), source))) {
        drop(vector, change);
      }
    });
  }

  private boolean embeds(String vector) {
    return plan.texts().stream()
        .anyMatch(text -> text.vector().equals(vector) && !text.isExported());
  }

  private static boolean lacksText(LoadPoint row, String vector, TextSource source) {
    return !row.vectors().containsKey(vector) && !hasText(row.payload(), source);
  }

  private static boolean hasText(Map<String, @Nullable Object> payload, TextSource source) {
    return source.keys().stream().anyMatch(key -> key.find(payload) != null);
  }

  /** Marks a vector and the hash of its text for deletion, unless a later step sets them. */
  private void drop(String vector, Change change) {
    for (var name : List.of(vector, TextSearch.HASH_PREFIX + vector)) {
      if (allVectors.contains(name)) {
        change.point().vectors().remove(name);
        change.emptied().add(name);
      }
    }
  }

  /**
   * Returns true if a row of an export replaces a text vector: it or an earlier row has the vector,
   * or it changes the stored text. Otherwise the point keeps the vector that it has, or stays
   * without one.
   */
  private static boolean replacesVector(
      LoadPlan.Text text,
      LoadPoint row,
      LoadPoint sum,
      @Nullable Map<String, @Nullable Object> stored) {
    return sum.vectors().containsKey(text.vector())
        || row.vectors().containsKey(text.vector())
        || (stored != null
            && !text.source().keys().stream()
                .allMatch(key -> Objects.equals(key.find(stored), row.texts().get(key))));
  }
}
