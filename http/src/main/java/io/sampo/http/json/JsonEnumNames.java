package io.sampo.http.json;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.schema.Distance;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Maps enum constants to their names in JSON. */
public final class JsonEnumNames {
  private JsonEnumNames() {}

  /**
   * Returns the JSON name of a constant: its name in lower case, except for distances and replica
   * states.
   */
  public static String of(Enum<?> constant) {
    return switch (constant) {
      case Distance distance ->
          switch (distance) {
            case COSINE -> "Cosine";
            case EUCLID -> "Euclid";
            case DOT -> "Dot";
            case MANHATTAN -> "Manhattan";
          };
      case ReplicaState state -> state.label();
      default -> constant.name().toLowerCase(Locale.ROOT);
    };
  }

  /** Lists all JSON names of an enum, for an error message. */
  static String listOf(Class<?> type) {
    return Arrays.stream(type.getEnumConstants())
        .map(constant -> "`" + of((Enum<?>) constant) + "`")
        .collect(Collectors.joining(", ", "one of ", ""));
  }
}
