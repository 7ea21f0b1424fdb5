package io.sampo.cluster.control.coordinator;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The parent of the supervisors on a standalone node, which has no Cluster Sharding. */
public final class LocalSupervisors {
  /** Longer than in a cluster, because a standalone node is often idle. */
  private static final Duration WAKE_INTERVAL = Duration.ofSeconds(1);

  /** The actor's message to itself, from a timer and after each change of the catalog. */
  public enum Command {
    WAKE
  }

  private LocalSupervisors() {}

  public static Behavior<Command> create(CollectionSupervisor.Dependencies dependencies) {
    return Behaviors.setup(context -> {
      var self = context.getSelf();
      dependencies.catalog().listen(_ -> self.tell(Command.WAKE));
      return Behaviors.supervise(waking(context, dependencies))
          .onFailure(SupervisorStrategy.restart());
    });
  }

  private static Behavior<Command> waking(
      ActorContext<Command> context, CollectionSupervisor.Dependencies dependencies) {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(Command.WAKE, WAKE_INTERVAL);
      var supervisors = new CollectionSupervisorKeepAlive(context, Optional.empty(), dependencies);
      return Behaviors.receiveMessage(_ -> {
        supervisors.follow(dependencies.catalog().state());
        return Behaviors.same();
      });
    });
  }
}
