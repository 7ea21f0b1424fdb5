package io.sampo.cluster.control.job;

import io.sampo.cluster.control.catalog.CollectionEntry;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** A collection's supervisor, as its jobs see it. Used on the supervisor's thread only. */
public final class JobHost {
  private final ActorContext<?> supervisor;

  public JobHost(ActorContext<?> supervisor) {
    this.supervisor = supervisor;
  }

  /**
   * Returns a worker that keeps a child actor for a staged job while the catalog has its entry. It
   * replaces an actor that has failed.
   *
   * @param find returns the job's entry while the job runs
   * @param name names the actor; an entry with another name gets a new one
   * @param create creates the job of a new actor
   */
  public <E> CollectionJob.Worker staged(
      Function<CollectionEntry, Optional<E>> find,
      Function<E, String> name,
      Function<CollectionEntry, StagedJob<E>> create) {
    return new CollectionJob.Worker() {
      private Optional<String> running = Optional.empty();

      @Override
      public void advance(Optional<CollectionEntry> collection) {
        var entry = collection.flatMap(find);
        var wanted = entry.map(name);
        if (!wanted.equals(running)) {
          running.flatMap(supervisor::getChild).ifPresent(supervisor::stop);
          running = wanted;
        }
        entry.ifPresent(
            now -> update(name.apply(now), now, () -> create.apply(collection.orElseThrow())));
      }
    };
  }

  private <E> void update(String name, E entry, Supplier<StagedJob<E>> job) {
    supervisor
        .getChild(name)
        .map(ActorRef::<StagedJobDriver.Event<E>>unsafeUpcast)
        .orElseGet(() -> supervisor.spawn(StagedJobActor.create(job.get(), entry), name))
        .tell(new StagedJobDriver.CatalogUpdated<>(entry));
  }
}
