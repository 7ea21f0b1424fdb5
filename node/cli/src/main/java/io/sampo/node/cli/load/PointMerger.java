package io.sampo.node.cli.load;

import io.sampo.node.cli.rows.BadValueException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Works out what the rows with one id change in their point, as if one after the other. */
record PointMerger(LoadPlan plan, PointMapper mapper) {
  /**
   * What to write.
   *
   * @param emptied the vectors to delete, because their text is now blank
   */
  record Change(LoadPoint point, Set<String> emptied) {}

  /** Returns the top-level keys of the stored points that these rows need. */
  Set<String> neededKeys(List<LoadPoint> rows) {
    var keys = new TreeSet<String>();
    plan.texts().stream()
        .filter(text -> text.isExported() || (plan.merge() && text.source().keys().size() > 1))
        .forEach(text -> text.source().keys().forEach(key -> keys.add(key.root())));
    if (plan.merge()) {
      rows.stream()
          .flatMap(row -> row.payload().entrySet().stream())
          .filter(member -> member.getValue() instanceof Map)
          .forEach(member -> keys.add(member.getKey()));
    }
    return keys;
  }

  /**
   * Combines rows.
   *
   * @param stored the {@link #neededKeys} of their point, or null if it is written whole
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
          var names =
              text.hasHashes() ? List.of(text.vector(), text.hashVector()) : List.of(text.vector());
          names.forEach(sum.vectors()::remove);
          change.emptied().addAll(names);
        }
      }
      sum.vectors().putAll(vectors);
    }
    change.emptied().removeAll(sum.vectors().keySet());
    return change;
  }

  /**
   * Returns false if a row of an export lacks a vector that its point lacks too, or has for this
   * text.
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
