package io.sampo.shard.actor;

import java.util.OptionalInt;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.JournalProtocol;

/**
 * Drops the duplicate failure messages that a persistent actor receives when a journal write fails.
 * The journal reports a failure per event, and the first failure restarts the actor. Pekko would
 * stash the other failures in the restarted actor and unstash one per command, which delays and
 * reorders the commands behind them.
 */
final class JournalFailureDeduplicator extends BehaviorInterceptor<Object, Object> {
  private OptionalInt failedInstance = OptionalInt.empty();

  private JournalFailureDeduplicator() {
    super(Object.class);
  }

  /** Wraps a persistent behavior, supervisors included, so that repeated failures are dropped. */
  @SuppressWarnings("unchecked") // the journal's responses are untyped
  static <T> Behavior<T> droppedFor(Behavior<T> persistent) {
    return Behaviors.intercept(JournalFailureDeduplicator::new, (Behavior<Object>) persistent)
        .narrow();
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
      if (life.equals(failedInstance)) {
        return Behaviors.same();
      }
      failedInstance = life;
    }
    return target.apply(context, message);
  }
}
