package io.sampo.node.cli.load;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The kind of a payload value, as filters and indexes tell them apart. A list has the kinds of its
 * elements.
 */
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
          // Skip further floats quickly, because most long lists are vectors.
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

  /**
   * Returns the names of the families of these kinds. One filter condition can match all kinds of a
   * family, such as integers and floats.
   */
  static Set<String> families(Set<PayloadKind> kinds) {
    return kinds.stream().map(kind -> kind.family).collect(Collectors.toCollection(TreeSet::new));
  }
}
