package io.sampo.cluster.control.job;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Long-running work on one collection, which its {@link CollectionSupervisor} drives. */
@FunctionalInterface
public interface CollectionJob {
  /**
   * Starts, continues or ends the work as the catalog requires. Runs in the supervisor, and may
   * spawn and stop its own child actors there.
   *
   * @param entry empty if the collection has been deleted
   */
  void advance(ActorContext<?> supervisor, Optional<CollectionEntry> entry);
}
