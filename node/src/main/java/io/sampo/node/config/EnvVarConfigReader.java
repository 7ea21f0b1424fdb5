package io.sampo.node.config;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Converts environment variables to configuration entries, ignoring case: {@code
 * QDRANT__SERVICE__HTTP_PORT} becomes {@code service.http_port}.
 */
final class EnvVarConfigReader {
  /**
   * The order in which environment variables are applied. If two names differ only in case, the
   * upper-case one comes last and therefore wins.
   */
  private static final Comparator<String> ORDER =
      String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.reverseOrder());

  private EnvVarConfigReader() {}

  /** Reads the variables that start with {@code prefix}, in the order of their names. */
  static ConfigLayer read(Map<String, String> variables, String prefix) {
    var entries =
        variables.entrySet().stream()
            .filter(
                variable -> variable.getKey().regionMatches(true, 0, prefix, 0, prefix.length()))
            .sorted(Map.Entry.comparingByKey(ORDER))
            .map(variable ->
                new ConfigEntry(
                    path(variable.getKey().substring(prefix.length())),
                    new ConfigEntry.RawValue.Scalar(withoutLineEnd(variable.getValue())),
                    "environment " + variable.getKey()))
            .toList();
    return new ConfigLayer(entries, List.of());
  }

  private static String path(String name) {
    return name.toLowerCase(Locale.ROOT).replace("__", ".");
  }

  /** Strips trailing line breaks, which env files and mounted secrets often leave in a value. */
  private static String withoutLineEnd(String value) {
    return value.replaceFirst("(?<![\\r\\n])[\\r\\n]+\\z", "");
  }
}
