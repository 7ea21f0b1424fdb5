package io.sampo.node.cli.load;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a payload value is to filters and indexes. A list has the kinds of its elements. */
enum PayloadKind {
  TEXT("text"),
  DATE("text"),
  INTEGER("numbers"),
  FLOAT("numbers"),
  BOOLEAN("booleans"),
  GEO("objects"),
  OBJECT("objects");

  private final String family;

  PayloadKind(String family) {
    this.family = family;
  }

  static void collect(@Nullable Object value, Set<PayloadKind> kinds) {
    switch (value) {
      case null -> {}
      case Number number -> {
        if (Double.isFinite(number.doubleValue())) {
          kinds.add(number instanceof Double || number instanceof Float ? FLOAT : INTEGER);
        }
      }
      case String text -> kinds.add(ValueKind.isIsoDate(text) ? DATE : TEXT);
      case Boolean _ -> kinds.add(BOOLEAN);
      case List<?> list -> {
        for (var element : list) {
          // Most long lists are vectors.
          if (!(element instanceof Double && kinds.contains(FLOAT))) {
            collect(element, kinds);
          }
        }
      }
      case Map<?, ?> map ->
          kinds.add(map.containsKey("lon") && map.containsKey("lat") ? GEO : OBJECT);
      default -> kinds.add(FLOAT);
    }
  }

  /** Names the groups of kinds that one condition of a filter can match together. */
  static Set<String> families(Set<PayloadKind> kinds) {
    return kinds.stream().map(kind -> kind.family).collect(Collectors.toCollection(TreeSet::new));
  }
}
