package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.placement.resharding.ReshardingDriver;
import io.sampo.cluster.placement.resharding.ReshardingEvent;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the real resharding driver in the simulation, in place of its actor. */
final class SimulatedReshardingActor implements ReshardingDriver.Owner {
  private final VirtualProcess process;
  private final ReshardingDriver driver;
  private final List<SimulatedTransferMailbox> transfers = new ArrayList<>();
  private CollectionEntry entry;
  private boolean stopped;

  SimulatedReshardingActor(CollectionEntry entry, SimulatedPeerProcess life) {
    this.process = life.process;
    this.entry = entry;
    this.driver = new ReshardingDriver(entry, life.reshardings, this);
  }

  void follow(CollectionEntry next) {
    if (!next.equals(entry)) {
      entry = next;
      driver.handle(new ReshardingEvent.CatalogUpdated(next));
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
  public void tell(ReshardingEvent event) {
    tellAfter(Duration.ZERO, event);
  }

  @Override
  public void tellAfter(Duration delay, ReshardingEvent event) {
    process.later(
        delay,
        () -> {
          if (!stopped) {
            driver.handle(event);
          }
        });
  }
}
