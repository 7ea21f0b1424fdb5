package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogState;
import java.util.Set;
import java.util.UUID;

/** Work that collection supervisors start at set times, such as backups. Methods do not block. */
public interface ScheduledWork {
  /** Has nothing to do; used until the node's services have started. */
  ScheduledWork NONE =
      new ScheduledWork() {
        @Override
        public Set<UUID> dueCollections(CatalogState state) {
          return Set.of();
        }

        @Override
        public void startDue(UUID collection) {}
      };

  /** Returns the collections whose supervisors have work that is due or still running. */
  Set<UUID> dueCollections(CatalogState state);

  /** Starts the collection's due work on this peer, unless it already runs here. */
  void startDue(UUID collection);
}
