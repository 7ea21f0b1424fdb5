package io.sampo.cluster.control.formation;

import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Terminates actor systems that use Pekko remoting. */
final class ActorSystemTerminator {
  private static final Logger LOG = LoggerFactory.getLogger(ActorSystemTerminator.class);

  /**
   * How long an actor system may take to terminate before its streams are killed. Termination
   * normally takes 1 to 1.5 seconds, to flush messages.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

  private ActorSystemTerminator() {}

  /**
   * Terminates the actor system and completes when it has stopped. If termination exceeds the grace
   * period, the system's streams are killed. This works around a Pekko 1.7 problem with TLS 1.2 and
   * 1.3: about one termination in twenty hangs on a newly opened connection and keeps the port
   * bound.
   */
  static CompletionStage<Done> end(ActorSystem<?> system, Scheduler scheduler) {
    system.terminate();
    var ended = system.getWhenTerminated();
    scheduler.later(
        GRACE_PERIOD,
        () -> {
          if (!ended.toCompletableFuture().isDone()) {
            LOG.info(
                "Actor system {} did not terminate in time; killing its streams", system.name());
            system
                .classicSystem()
                .actorSelection("/system/Materializers*")
                .tell(PoisonPill.getInstance(), ActorRef.noSender());
          }
        });
    return ended;
  }
}
