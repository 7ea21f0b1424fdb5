package io.sampo.cluster.replication;

import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.resharding.ReshardingDriver;
import io.sampo.cluster.resharding.ReshardingEvent;
import java.time.Duration;

/** In the place of the actor of a resharding: owns the real driver. */
final class ReshardingRun implements ReshardingDriver.Owner {
  private final VirtualProcess process;
  private final ReshardingDriver driver;
  private CollectionEntry entry;
  private boolean stopped;

  ReshardingRun(CollectionEntry entry, SimulatedLife life) {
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
