package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.CatalogEvent.CollectionReconfigured;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import java.util.ArrayList;

/** Gives the changes of a collection's vectors their {@link VectorVersions}. */
public final class VectorVersionRules {
  private VectorVersionRules() {}

  /**
   * Returns the change with a new version in each event that adds or deletes a vector.
   *
   * @param allUpgraded false while a peer runs 0.3.0, which would lose the versions
   */
  public static CatalogChange record(
      CatalogState state, CatalogChange change, boolean allUpgraded) {
    if (change.events().stream().noneMatch(CollectionReconfigured.class::isInstance)) {
      return change;
    }
    var events = new ArrayList<CatalogEvent>();
    var now = state;
    for (var event : change.events()) {
      events.add(
          event instanceof CollectionReconfigured changed
              ? record(now, changed, allUpgraded)
              : event);
      now = CatalogStateMachine.evolve(now, events.getLast());
    }
    return new CatalogChange(change.command(), events, change.outcome());
  }

  private static CatalogEvent record(
      CatalogState state, CollectionReconfigured event, boolean allUpgraded) {
    var before = CatalogStateMachine.entry(state, event.collection()).config();
    if (!allUpgraded && !before.versions().hasChanges()) {
      return event;
    }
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
