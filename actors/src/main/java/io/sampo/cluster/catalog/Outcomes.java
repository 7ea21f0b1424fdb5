package io.sampo.cluster.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The results of recent commands, oldest first. They make commands idempotent: a retry gets the
 * stored result instead of running again. Immutable.
 */
public record Outcomes(List<Known> latest) {
  /**
   * The number of results retained; more than the commands that can complete while one is being
   * retried.
   */
  private static final int KEPT = 64;

  public static final Outcomes NONE = new Outcomes(List.of());

  public Outcomes {
    latest = List.copyOf(latest);
  }

  /** A command id and its result. */
  public record Known(UUID command, Outcome outcome) {}

  /** Returns the result of a command, if it is still retained. */
  public Optional<Outcome> of(UUID command) {
    return latest.stream()
        .filter(known -> known.command().equals(command))
        .map(Known::outcome)
        .findFirst();
  }

  Outcomes with(UUID command, Outcome outcome) {
    var changed = new ArrayList<>(latest.size() < KEPT ? latest : latest.subList(1, KEPT));
    changed.add(new Known(command, outcome));
    return new Outcomes(changed);
  }
}
