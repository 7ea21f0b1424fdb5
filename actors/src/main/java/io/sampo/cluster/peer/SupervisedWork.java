package io.sampo.cluster.peer;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.ScheduledWork;
import io.sampo.cluster.control.job.CollectionJob;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The supervisors' work that needs the node's snapshot service. That starts later than the
 * coordinator, so there is no work until {@link #start}. Thread-safe.
 */
final class SupervisedWork implements CollectionJob {
  /** How long an idle collection supervisor lives; enough to outlast a coordinator failover. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

  private volatile ScheduledWork scheduled = ScheduledWork.NONE;
  private volatile CollectionJob restores = (_, _) -> {};

  void start(ScheduledWork backups, CollectionJob workflow) {
    scheduled = backups;
    restores = workflow;
  }

  ScheduledWork scheduled() {
    return scheduled;
  }

  @Override
  public void advance(ActorContext<?> supervisor, Optional<CollectionEntry> entry) {
    restores.advance(supervisor, entry);
  }
}
