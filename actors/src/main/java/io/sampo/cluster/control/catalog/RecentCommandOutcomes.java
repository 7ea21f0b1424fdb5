package io.sampo.cluster.control.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The results of recent commands, oldest first. They make commands idempotent: a retry gets the
 * stored result instead of running again. Immutable.
 */
public record RecentCommandOutcomes(List<Known> latest) {
  /**
   * The number of command results to retain. It exceeds the number of commands that can complete
   * while one command is being retried.
   */
  private static final int MAX_RETAINED = 64;

  public static final RecentCommandOutcomes NONE = new RecentCommandOutcomes(List.of());

  public RecentCommandOutcomes {
    latest = List.copyOf(latest);
  }

  /** A command id and its result. */
  public record Known(UUID command, CommandOutcome outcome) {}

  /** Returns the result of a command, if it is still retained. */
  public Optional<CommandOutcome> of(UUID command) {
    return latest.stream()
        .filter(known -> known.command().equals(command))
        .map(Known::outcome)
        .findFirst();
  }

  RecentCommandOutcomes with(UUID command, CommandOutcome outcome) {
    var changed =
        new ArrayList<>(latest.size() < MAX_RETAINED ? latest : latest.subList(1, MAX_RETAINED));
    changed.add(new Known(command, outcome));
    return new RecentCommandOutcomes(changed);
  }
}
