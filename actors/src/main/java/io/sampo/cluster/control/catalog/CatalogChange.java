package io.sampo.cluster.control.catalog;

import java.util.List;
import java.util.UUID;

/**
 * The events and outcome of one command, applied atomically. A rejected command can still have
 * events: the alias actions before the one that failed.
 */
public record CatalogChange(UUID command, List<CatalogEvent> events, CommandOutcome outcome) {
  public CatalogChange {
    events = List.copyOf(events);
  }
}
