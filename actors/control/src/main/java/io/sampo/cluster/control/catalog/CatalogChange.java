package io.sampo.cluster.control.catalog;

import java.util.List;
import java.util.UUID;

/**
 * The catalog events and outcome of one command, applied atomically. Even a rejected command can
 * have events: in a batch of alias actions, those before the failed one stay applied.
 */
public record CatalogChange(UUID command, List<CatalogEvent> events, CommandOutcome outcome) {
  public CatalogChange {
    events = List.copyOf(events);
  }
}
