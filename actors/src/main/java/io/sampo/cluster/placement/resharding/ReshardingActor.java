package io.sampo.cluster.placement.resharding;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that runs the {@link ReshardingDriver} of one resharding. It has no durable state.
 * After a failure, a new actor on any peer repeats the current stage from its start.
 */
public final class ReshardingActor {
  private ReshardingActor() {}

  /** Creates an actor that resumes the collection's resharding at its current stage. */
  public static Behavior<ReshardingEvent> create(
      CollectionEntry entry, ReshardingClusterClient port) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  var mailbox = new Mailbox(context, timers);
                  var driver = new ReshardingDriver(entry, port, mailbox);
                  return Behaviors.receiveMessage(
                      event -> {
                        driver.handle(event);
                        return Behaviors.same();
                      });
                }));
  }

  private record Mailbox(
      ActorContext<ReshardingEvent> context, TimerScheduler<ReshardingEvent> timers)
      implements ReshardingDriver.Owner {
    @Override
    public void tell(ReshardingEvent event) {
      context.getSelf().tell(event);
    }

    @Override
    public void tellAfter(Duration delay, ReshardingEvent event) {
      timers.startSingleTimer(event, delay);
    }

    @Override
    public void spawn(TransferActor transfer) {
      context.spawnAnonymous(transfer.behavior());
    }
  }
}
