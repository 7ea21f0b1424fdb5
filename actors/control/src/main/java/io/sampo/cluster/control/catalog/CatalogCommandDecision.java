package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The coordinator's decision on a command: the events to commit and the result to return. A
 * rejected command can still have events. If one alias action in a batch fails, the actions before
 * it are committed.
 */
public record CatalogCommandDecision(
    List<CatalogEvent> events, boolean result, Optional<Rejection> rejection) {
  public CatalogCommandDecision {
    events = List.copyOf(events);
  }

  /**
   * Converts this decision to the record that is written to the Raft log. {@code command} is the
   * command's id.
   */
  public CatalogChange change(UUID command) {
    return new CatalogChange(command, events, new CommandOutcome(result, rejection.orElse(null)));
  }

  /** Returns the same outcome with other events. */
  public CatalogCommandDecision with(List<CatalogEvent> changed) {
    return new CatalogCommandDecision(changed, result, rejection);
  }

  public static CatalogCommandDecision reject(Rejection rejection) {
    return new CatalogCommandDecision(List.of(), false, Optional.of(rejection));
  }
}
