package io.sampo.cluster.placement.balance;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A cluster singleton that runs balancing rounds periodically, normally one at a time. */
public final class BalancerActor {
  /**
   * The pause between balancing rounds. It is short because every repair step waits for the next
   * round, and a round without work is cheap.
   */
  private static final Duration PERIOD = Duration.ofMillis(250);

  /**
   * How long a round may delay the next one. Its requests to other peers end much sooner, but those
   * to this peer have no timeout.
   */
  private static final Duration MAX_ROUND = Duration.ofSeconds(30);

  /** The actor's messages to itself. */
  public enum Command {
    /** Starts a balancing round. */
    LOOK,
    /** Signals that all commands of a balancing round were committed or rejected. */
    DONE
  }

  private BalancerActor() {}

  /** Creates the behavior; {@code act} runs one round of {@link Balancer#act}. */
  public static Behavior<Command> create(Supplier<CompletionStage<Void>> act) {
    return Behaviors.supervise(acting(act))
        .onFailure(SupervisorStrategy.restartWithBackoff(PERIOD, Duration.ofMinutes(1), 0.2));
  }

  private static Behavior<Command> acting(Supplier<CompletionStage<Void>> act) {
    return Behaviors.withTimers(timers -> {
      timers.startSingleTimer(Command.LOOK, PERIOD);
      return Behaviors.receive((context, command) -> {
        switch (command) {
          case LOOK -> {
            timers.startSingleTimer(Command.LOOK, MAX_ROUND);
            context.pipeToSelf(act.get(), (_, _) -> Command.DONE);
          }
          case DONE -> timers.startSingleTimer(Command.LOOK, PERIOD);
        }
        return Behaviors.same();
      });
    });
  }
}
