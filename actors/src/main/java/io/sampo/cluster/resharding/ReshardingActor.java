package io.sampo.cluster.resharding;

import io.sampo.cluster.catalog.CollectionEntry;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Carries one resharding through its stages. Lives as long as the metadata have it; one that begins
 * where the coordinator has moved to does the work of the agreed stage anew.
 */
public final class ReshardingActor {
  /** What the actor is told. */
  public sealed interface Command {
    /** The collection is like that now. */
    record Follow(CollectionEntry entry) implements Command {}
  }

  private record Run(Runnable task) implements Command {}

  private record Mailbox(ActorRef<Command> self, TimerScheduler<Command> timers)
      implements ReshardingDriver.Owner {
    @Override
    public void execute(Runnable task) {
      self.tell(new Run(task));
    }

    @Override
    public void later(Duration pause, Runnable task) {
      timers.startSingleTimer(new Run(task), pause);
    }
  }

  private ReshardingActor() {}

  /** The behavior for the resharding of that collection. */
  public static Behavior<Command> create(CollectionEntry entry, ReshardingPort port) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    driving(
                        new ReshardingDriver(
                            entry, port, new Mailbox(context.getSelf(), timers)))));
  }

  private static Behavior<Command> driving(ReshardingDriver driver) {
    return Behaviors.receiveMessage(
        command -> {
          switch (command) {
            case Command.Follow(var entry) -> driver.follow(entry);
            case Run(var task) -> task.run();
          }
          return Behaviors.same();
        });
  }
}
