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
public record CatalogDecision(
    List<CatalogEvent> events, boolean result, Optional<Rejection> rejection) {
  public CatalogDecision {
    events = List.copyOf(events);
  }

  /** Returns the journal record of this decision for the command with the given id. */
  public CatalogChange change(UUID command) {
    return new CatalogChange(command, events, new CommandOutcome(result, rejection.orElse(null)));
  }

  static CatalogDecision accept(boolean result, CatalogEvent... events) {
    return new CatalogDecision(List.of(events), result, Optional.empty());
  }

  static CatalogDecision reject(Rejection why) {
    return new CatalogDecision(List.of(), false, Optional.of(why));
  }
}
