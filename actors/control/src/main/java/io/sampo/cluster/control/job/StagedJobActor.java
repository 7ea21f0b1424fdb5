package io.sampo.cluster.control.job;

import io.sampo.cluster.control.job.StagedJobDriver.Event;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** The actor that hosts a {@link StagedJobDriver}. It has no durable state. */
record StagedJobActor<E>(ActorContext<Event<E>> context, TimerScheduler<Event<E>> timers)
    implements StagedJobDriver.Mailbox<E> {

  /** Creates an actor that resumes the job at the entry's stage. */
  static <E> Behavior<Event<E>> create(StagedJob<E> job, E entry) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          var driver = new StagedJobDriver<>(job, entry, new StagedJobActor<E>(context, timers));
          return Behaviors.receiveMessage(event -> {
            driver.handle(event);
            return Behaviors.same();
          });
        }));
  }

  @Override
  public void tell(Event<E> event) {
    context.getSelf().tell(event);
  }

  @Override
  public void tellAfter(Duration delay, Event<E> event) {
    timers.startSingleTimer(event, delay);
  }

  @Override
  public void spawn(TransferActor transfer) {
    context.spawnAnonymous(transfer.behavior());
  }
}
