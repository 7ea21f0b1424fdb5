package io.sampo.node.cli.load;

import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.rows.JsonValues;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the payload keys that the collection has and the input lacks. A load without {@code
 * --merge} removes them from the points that it overwrites.
 */
final class DroppedKeys {
  /**
   * The most keys that are tracked. It bounds the work per row if the stored objects have arbitrary
   * keys, such as ids.
   */
  private static final int MAX_KEYS = 1000;

  private static final int MAX_LISTED_KEYS = 5;

  private final Set<PayloadKey> missing = new LinkedHashSet<>();

  DroppedKeys(LoadPlan plan) {
    if (plan.merge()) {
      return;
    }
    for (var payload : plan.stored().sample()) {
      payload.forEach((name, value) -> collect(PayloadKey.of(name), value));
    }
    // Any column of the survey counts as present, because this class sees only the first rows.
    plan.survey().names().stream()
        .filter(column -> !plan.skipped().contains(column) && !plan.vectors().containsKey(column))
        .filter(column -> !column.equals(plan.idColumn()))
        .forEach(column -> missing.remove(plan.survey().payloadKey(column)));
  }

  private void collect(PayloadKey key, @Nullable Object value) {
    if (value != null && missing.size() < MAX_KEYS) {
      missing.add(key);
      var object = JsonValues.asObject(value);
      if (object != null) {
        object.forEach((name, member) -> collect(key.child(name), member));
      }
    }
  }

  /** Notes the keys that a row has. */
  void add(Map<String, @Nullable Object> payload) {
    missing.removeIf(key -> key.find(payload) != null);
  }

  void report(Consumer<String> warnings) {
    var outermost =
        missing.stream()
            .map(PayloadKey::parts)
            .filter(parts -> !missing.contains(new PayloadKey(parts.subList(0, parts.size() - 1))))
            .map(parts -> "'" + String.join(".", parts) + "'")
            .toList();
    if (!outermost.isEmpty()) {
      warnings.accept(
          "the collection has keys that the input lacks: %s%s; a row drops them from the point with its id, which --merge avoids"
              .formatted(
                  outermost.stream().limit(MAX_LISTED_KEYS).collect(Collectors.joining(", ")),
                  outermost.size() > MAX_LISTED_KEYS ? " and others" : ""));
    }
  }
}
