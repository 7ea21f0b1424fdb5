package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.job.CollectionJob;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Runs one {@link RestoreActor} while the collection is being restored. */
public record RestoreWorkflow(RestoreClient client) implements CollectionJob {
  private static final String NAME = "restore";

  @Override
  public void advance(ActorContext<?> supervisor, Optional<CollectionEntry> entry) {
    var actor = supervisor.getChild(NAME).map(ActorRef::<RestoreActor.Command>unsafeUpcast);
    var restore = entry.flatMap(CollectionEntry::runningRestore);
    if (restore.isEmpty()) {
      actor.ifPresent(supervisor::stop);
      return;
    }
    var collection = entry.orElseThrow();
    actor
        .orElseGet(
            () -> supervisor.spawn(RestoreActor.create(collection, restore.get(), client), NAME))
        .tell(new RestoreActor.Command.CatalogUpdated(restore.get()));
  }
}
