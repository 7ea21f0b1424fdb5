package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.job.StagedJobDriver;
import io.sampo.cluster.placement.resharding.ReshardingJob;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the real resharding job and its driver in the simulation, in place of its actor. */
final class SimulatedReshardingActor implements StagedJobDriver.Mailbox<CollectionEntry> {
  private final VirtualProcess process;
  private final StagedJobDriver<CollectionEntry> driver;
  private final List<SimulatedTransferMailbox> transfers = new ArrayList<>();
  private CollectionEntry entry;
  private boolean stopped;

  SimulatedReshardingActor(CollectionEntry entry, SimulatedPeerProcess life) {
    this.process = life.process;
    this.entry = entry;
    this.driver = new StagedJobDriver<>(new ReshardingJob(life.reshardings), entry, this);
  }

  void follow(CollectionEntry next) {
    if (!next.equals(entry)) {
      entry = next;
      driver.handle(new StagedJobDriver.CatalogUpdated<>(next));
    }
  }

  void stop() {
    stopped = true;
    transfers.forEach(SimulatedTransferMailbox::stop);
  }

  @Override
  public void spawn(TransferActor transfer) {
    transfers.removeIf(SimulatedTransferMailbox::isStopped);
    transfers.add(new SimulatedTransferMailbox(transfer, process));
  }

  @Override
  public void tell(StagedJobDriver.Event<CollectionEntry> event) {
    tellAfter(Duration.ZERO, event);
  }

  @Override
  public void tellAfter(Duration delay, StagedJobDriver.Event<CollectionEntry> event) {
    process.later(
        delay,
        () -> {
          if (!stopped) {
            driver.handle(event);
          }
        });
  }
}
