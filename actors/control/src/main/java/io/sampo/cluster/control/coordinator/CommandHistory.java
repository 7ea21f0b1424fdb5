package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes.Known;
import io.sampo.storage.model.Rejection;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * The outcomes that keep a coordinator from running a command twice: those that the catalog had
 * stored when it started, and its own, up to a limit. A retry that is older than all of them gets
 * an error, since the command may have run. Not thread-safe.
 */
final class CommandHistory {
  /** Enough for about 8,000 outcomes without an error. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int ENTRY_BYTES = 128;

  private static final CommandOutcome UNKNOWN =
      new CommandOutcome(
          false,
          new Rejection.Unavailable(
              "Too many metadata changes overtook this one. Whether it was done is unknown"));

  private final SequencedMap<UUID, Known> outcomes = new LinkedHashMap<>();
  private long bytes;

  /** All commands that raised the catalog index above this one are in {@link #outcomes}. */
  private long horizon;

  CommandHistory(RecentCommandOutcomes stored) {
    horizon = stored.horizon();
    stored.latest().forEach(this::add);
  }

  /** Returns the response to a request that must not run, because it has run or may have. */
  Optional<CommandOutcome> outcomeOf(CoordinatorRequest request) {
    var known = outcomes.get(request.id());
    if (known != null) {
      return Optional.of(known.outcome());
    }
    var firstSentAt = request.firstSentAt();
    return firstSentAt != null && firstSentAt < horizon ? Optional.of(UNKNOWN) : Optional.empty();
  }

  void add(Known known) {
    outcomes.put(known.command(), known);
    bytes += sizeOf(known);
    while (bytes > MAX_BYTES && outcomes.size() > 1) {
      var dropped = outcomes.pollFirstEntry().getValue();
      bytes -= sizeOf(dropped);
      horizon = Math.max(horizon, dropped.index());
    }
  }

  private static int sizeOf(Known known) {
    var error = known.outcome().refusal();
    return ENTRY_BYTES + (error == null ? 0 : error.text().length());
  }
}
