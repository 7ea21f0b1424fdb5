package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The results of recent commands, oldest first. They make commands idempotent: a retry gets the
 * stored result instead of running again. Immutable.
 */
public record RecentCommandOutcomes(List<Known> latest) {
  /** Few, because they are stored with each change. The coordinator keeps more in memory. */
  private static final int MAX_RETAINED = 64;

  public static final RecentCommandOutcomes NONE = new RecentCommandOutcomes(List.of());

  public RecentCommandOutcomes {
    latest = List.copyOf(latest);
  }

  /**
   * A command id and its result.
   *
   * @param index the catalog index after the command, or 0 if 0.3.0 or older has stored it
   */
  public record Known(
      UUID command, CommandOutcome outcome, @JsonInclude(Include.NON_DEFAULT) long index) {}

  /** Returns a catalog index above which no command's result has been dropped. */
  public long horizon() {
    return latest.size() < MAX_RETAINED ? 0 : latest.getFirst().index();
  }

  /** Returns the result of a command, if it is still retained. */
  public Optional<CommandOutcome> of(UUID command) {
    return latest.stream()
        .filter(known -> known.command().equals(command))
        .map(Known::outcome)
        .findFirst();
  }

  RecentCommandOutcomes with(Known known) {
    var changed =
        new ArrayList<>(latest.size() < MAX_RETAINED ? latest : latest.subList(1, MAX_RETAINED));
    changed.add(known);
    return new RecentCommandOutcomes(changed);
  }
}
