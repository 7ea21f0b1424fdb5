package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.CatalogEvent.CollectionReconfigured;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import java.util.ArrayList;

/** Gives the changes of a collection's vectors their {@link VectorVersions}. */
public final class VectorVersionRules {
  private VectorVersionRules() {}

  /** Returns the change with a new version in each event that adds or deletes a vector. */
  public static CatalogChange record(CatalogState state, CatalogChange change) {
    if (change.events().stream().noneMatch(CollectionReconfigured.class::isInstance)) {
      return change;
    }
    var events = new ArrayList<CatalogEvent>();
    var now = state;
    for (var event : change.events()) {
      events.add(event instanceof CollectionReconfigured changed ? record(now, changed) : event);
      now = CatalogStateMachine.evolve(now, events.getLast());
    }
    return new CatalogChange(change.command(), events, change.outcome());
  }

  private static CatalogEvent record(CatalogState state, CollectionReconfigured event) {
    var before = CatalogStateMachine.entry(state, event.collection()).config();
    var versions =
        before
            .versions()
            .after(
                VectorShape.of(before.params()),
                VectorShape.of(event.config().params()),
                event.index());
    return new CollectionReconfigured(
        event.index(), event.collection(), event.config().withVersions(versions));
  }
}
