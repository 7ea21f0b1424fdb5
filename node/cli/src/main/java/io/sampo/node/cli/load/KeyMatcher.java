package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.TextSearch;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Matches columns with the payload keys that a collection spells or nests differently. */
record KeyMatcher(
    Survey survey, StoredPayloads stored, Optional<TextSearch> search, Consumer<String> warnings) {
  /**
   * Returns the top-level payload keys to look for in the collection, because columns may be stored
   * under them.
   */
  static List<String> wantedKeys(Survey survey) {
    return survey.columns().keySet().stream()
        .filter(column -> isPlainPayload(survey, column))
        .map(survey::key)
        .flatMap(key -> Stream.of(key, PayloadKey.parse(key).root()))
        .distinct()
        .toList();
  }

  /**
   * Returns true for a column that will probably be payload, and false for a likely id or vector.
   */
  private static boolean isPlainPayload(Survey survey, String column) {
    return survey.isInPayload(column)
        || !(ColumnNames.simplify(column).equals("id")
            || survey.profile(column).vectors().holdsEmbeddings()
            || ColumnNames.isJustVector(column));
  }

  /** Returns the key of each column that is not stored under its own name. */
  Map<String, PayloadKey> match() {
    var keys = new HashMap<String, PayloadKey>();
    if (survey.export().isEmpty()) {
      var known = stored.keys();
      search.ifPresent(recorded -> known.add(recorded.field()));
      matchSpellings(known, keys);
      matchNesting(known, keys);
    }
    return keys;
  }

  private void matchSpellings(Set<String> known, Map<String, PayloadKey> keys) {
    var theirs = known.stream().collect(Collectors.groupingBy(ColumnNames::simplify));
    var ours =
        survey.columns().keySet().stream()
            .collect(
                Collectors.groupingBy(
                    column -> ColumnNames.simplify(survey.key(column)),
                    LinkedHashMap::new,
                    Collectors.toList()));
    ours.forEach((simple, columns) -> {
      var column = columns.getFirst();
      var similar = theirs.getOrDefault(simple, List.of());
      if (columns.stream().map(survey::key).distinct().count() > 1) {
        if (columns.stream().mapToLong(other -> survey.profile(other).values()).sum()
                <= survey.rows()
            && !survey.isInPayload(column)) {
          warnings.accept(
              "the columns '%s' differ only in spelling, and are loaded as separate ones"
                  .formatted(String.join("' and '", columns)));
        }
      } else if (similar.size() == 1
          && !known.contains(survey.key(column))
          && isPlainPayload(survey, column)) {
        columns.forEach(other -> keys.put(other, PayloadKey.of(similar.getFirst())));
        warnings.accept(
            "column '%s' is stored as '%s', as the collection spells it"
                .formatted(survey.key(column), similar.getFirst()));
      }
    });
  }

  /**
   * Matches columns such as {@code page.body} with the collection's nested keys. A table has no
   * objects, so programs flatten them into such columns.
   */
  private void matchNesting(Set<String> known, Map<String, PayloadKey> keys) {
    var objects = stored.objectKeys();
    search.stream()
        .flatMap(recorded -> recorded.sources().values().stream())
        .flatMap(source -> source.keys().stream())
        .filter(key -> key.parts().size() > 1)
        .forEach(key -> objects.add(key.root()));
    for (var column : survey.columns().keySet()) {
      var name = survey.key(column);
      if (known.contains(name) || keys.containsKey(column) || !isPlainPayload(survey, column)) {
        continue;
      }
      var key = PayloadKey.parse(name);
      var root =
          objects.contains(key.root())
              ? Optional.of(key.root())
              : ColumnNames.findSimilar(key.root(), objects);
      if (key.parts().size() > 1 && root.isPresent()) {
        keys.put(column, key.withRoot(root.get()));
        warnings.accept(
            "column '%s' is stored inside '%s', as the collection nests it"
                .formatted(name, root.get()));
      } else {
        known.stream()
            .filter(flat -> flat.startsWith(name + "."))
            .findFirst()
            .map(flat ->
                "column '%s' is a new key, but the collection has flat keys such as '%s'"
                    .formatted(name, flat))
            .ifPresent(warnings);
      }
    }
  }
}
