package io.sampo.node.cli.options;

import io.sampo.node.cli.failure.CommandFailure;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The values of {@code --distance}. */
public final class DistanceNames {
  private static final List<String> NAMES = List.of("Cosine", "Dot", "Euclid", "Manhattan");

  private DistanceNames() {}

  /** Returns the distance as the API spells it, or empty if the option is not given. */
  public static Optional<String> parse(@Nullable String option) {
    var known = NAMES.stream().filter(name -> name.equalsIgnoreCase(option)).findFirst();
    if (option != null && known.isEmpty()) {
      throw CommandFailure.usage(
          "The distance '" + option + "' is unknown",
          "Use one of: " + String.join(", ", NAMES) + ".");
    }
    return known;
  }
}
