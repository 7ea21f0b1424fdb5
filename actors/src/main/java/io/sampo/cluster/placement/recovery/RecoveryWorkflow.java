package io.sampo.cluster.placement.recovery;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.job.CollectionJob;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Recovers the Dead replicas of one collection. */
public final class RecoveryWorkflow implements CollectionJob {
  private final RecoveryScheduler scheduler;

  public RecoveryWorkflow(RecoveryScheduler.Dependencies dependencies) {
    this.scheduler = new RecoveryScheduler(dependencies);
  }

  @Override
  public void advance(ActorContext<?> supervisor, Optional<CollectionEntry> entry) {
    entry.ifPresent(scheduler::check);
  }
}
