package io.sampo.cluster.balance;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Has the balancer of its peer act, again and again, one time after the other. The control cluster
 * hosts one of it.
 */
public final class BalancerActor {
  /**
   * A replica that is missing waits this long before each step. A look at an unchanged cluster
   * costs little.
   */
  private static final Duration PERIOD = Duration.ofMillis(250);

  /** What it tells itself. */
  public enum Command {
    /** Time to look. */
    LOOK,
    /** What was asked for is agreed on, or was refused. */
    DONE
  }

  private BalancerActor() {}

  /**
   * Its behavior.
   *
   * @param act see {@link Balancer#act}
   */
  public static Behavior<Command> create(Supplier<CompletionStage<Void>> act) {
    return Behaviors.supervise(acting(act))
        .onFailure(SupervisorStrategy.restartWithBackoff(PERIOD, Duration.ofMinutes(1), 0.2));
  }

  private static Behavior<Command> acting(Supplier<CompletionStage<Void>> act) {
    return Behaviors.withTimers(
        timers -> {
          timers.startSingleTimer(Command.LOOK, PERIOD);
          return Behaviors.receive(
              (context, command) -> {
                switch (command) {
                  case LOOK -> context.pipeToSelf(act.get(), (_, _) -> Command.DONE);
                  case DONE -> timers.startSingleTimer(Command.LOOK, PERIOD);
                }
                return Behaviors.same();
              });
        });
  }
}
