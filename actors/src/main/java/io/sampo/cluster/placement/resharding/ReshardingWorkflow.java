package io.sampo.cluster.placement.resharding;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Runs one {@link ReshardingActor} for the collection's current resharding, if it has one. */
public record ReshardingWorkflow(ReshardingClusterClient client) implements CollectionJob {
  private static final String PREFIX = "resharding-";

  @Override
  public void advance(ActorContext<?> supervisor, Optional<CollectionEntry> entry) {
    var current = entry.flatMap(collection -> update(supervisor, collection));
    for (var child : supervisor.getChildren()) {
      var name = child.path().name();
      if (name.startsWith(PREFIX) && !current.equals(Optional.of(name))) {
        supervisor.stop(child);
      }
    }
  }

  /** Starts or updates the actor and returns its name, or empty if no resharding is running. */
  private Optional<String> update(ActorContext<?> supervisor, CollectionEntry entry) {
    var resharding = entry.resharding();
    if (resharding == null) {
      return Optional.empty();
    }
    var name = PREFIX + resharding.number();
    supervisor
        .getChild(name)
        .map(ActorRef::<ReshardingEvent>unsafeUpcast)
        .orElseGet(() -> supervisor.spawn(ReshardingActor.create(entry, client), name))
        .tell(new ReshardingEvent.CatalogUpdated(entry));
    return Optional.of(name);
  }
}
