package io.sampo.shard.actor;

import java.util.OptionalInt;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.JournalProtocol;

/**
 * Lets a persistent actor hear only once that a write has failed. The journal says so for each
 * event, and the first restarts the actor. Pekko would stash the others in its next life and take
 * out one with each command. Commands that are stashed behind them would be late, and overtaken.
 */
final class RepeatedFailures extends BehaviorInterceptor<Object, Object> {
  private OptionalInt failedLife = OptionalInt.empty();

  private RepeatedFailures() {
    super(Object.class);
  }

  /** The same behavior, which must include its supervisors. */
  @SuppressWarnings("unchecked") // the journal's answers come to it untyped
  static <T> Behavior<T> droppedFor(Behavior<T> persistent) {
    return Behaviors.intercept(RepeatedFailures::new, (Behavior<Object>) persistent).narrow();
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context,
      Object message,
      BehaviorInterceptor.ReceiveTarget<Object> target) {
    var life =
        switch (message) {
          case JournalProtocol.WriteMessageFailure failed ->
              OptionalInt.of(failed.actorInstanceId());
          case JournalProtocol.WriteMessageRejected rejected ->
              OptionalInt.of(rejected.actorInstanceId());
          default -> OptionalInt.empty();
        };
    if (life.isPresent()) {
      if (life.equals(failedLife)) {
        return Behaviors.same();
      }
      failedLife = life;
    }
    return target.apply(context, message);
  }
}
