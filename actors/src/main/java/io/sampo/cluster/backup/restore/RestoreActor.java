package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has each committed step of a restore run, and repeats, hands over or fails it. It has no durable
 * state: after a failure, a new actor on any peer repeats the current step.
 */
final class RestoreActor {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreActor.class);

  /** The catalog stores the error, which may quote the source. */
  private static final int MAX_ERROR_CHARS = 2_000;

  sealed interface Command {
    record CatalogUpdated(RestoreEntry restore) implements Command {}
  }

  private record StepEnded(long since, @Nullable Throwable failure) implements Command {}

  private record RetryDue(long since) implements Command {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final UUID collection;
  private final String name;
  private final RestoreClient client;
  private RestoreEntry restore;
  private RestoreRetries retries = RestoreRetries.NONE;

  static Behavior<Command> create(
      CollectionEntry entry, RestoreEntry restore, RestoreClient client) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  var actor = new RestoreActor(context, timers, entry, restore, client);
                  actor.work();
                  return Behaviors.receiveMessage(actor::handle);
                }));
  }

  private RestoreActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      CollectionEntry entry,
      RestoreEntry restore,
      RestoreClient client) {
    this.context = context;
    this.timers = timers;
    this.collection = entry.uuid();
    this.name = entry.name();
    this.restore = restore;
    this.client = client;
  }

  private Behavior<Command> handle(Command command) {
    switch (command) {
      case Command.CatalogUpdated(var next) -> follow(next);
      case StepEnded(var since, var failure) when since == restore.since() -> ended(failure);
      case RetryDue(var since) when since == restore.since() -> work();
      case StepEnded _, RetryDue _ -> {}
    }
    return Behaviors.same();
  }

  private void follow(RestoreEntry next) {
    boolean isNewStep = next.since() != restore.since();
    restore = next;
    if (isNewStep) {
      retries = RestoreRetries.NONE;
      work();
    }
  }

  private void work() {
    var now = restore;
    var peer = now.step().peer();
    CompletionStage<?> work;
    if (now.stage() == RestoreStage.DISCARDING) {
      work = advance(now, now.step(), now.error());
    } else {
      work =
          client.members().isAlive(peer)
              ? client.runStep(peer, collection, now.since())
              : handOver(now);
    }
    context.pipeToSelf(work, (_, failure) -> new StepEnded(now.since(), failure));
  }

  /** Moves the step away from a peer that is down, if another one has the source. */
  private CompletionStage<Boolean> handOver(RestoreEntry now) {
    var peer = now.step().peer();
    var error =
        client.members().known().contains(peer)
            ? new Rejection.ShardUnavailable(
                "peer " + peer + ", which has the files to restore, is down")
            : new Rejection.NotFound(
                "The files to restore were on peer " + peer + ", which was removed");
    return client
        .findPeerWith(now.job().source())
        .thenCompose(
            other ->
                advance(
                    now,
                    now.step().on(other.orElseThrow(() -> new RejectedException(error))),
                    null));
  }

  /** A step that has succeeded is repeated too, unless the catalog shows the next one by then. */
  private void ended(@Nullable Throwable failure) {
    if (failure != null && restore.stage() != RestoreStage.DISCARDING) {
      failed(errorOf(failure));
    } else {
      workLater();
    }
  }

  private void failed(Rejection error) {
    var members = client.members();
    var next = retries.after(error, members.alive().size() < members.known().size());
    retries = next.orElse(retries);
    var step = restore.step();
    if (next.isEmpty()) {
      LOG.warn(
          "The restore of collection {} has failed in stage {}: {}",
          name,
          step.stage().label(),
          error.text());
      long since = restore.since();
      // The step runs again only if the failure cannot be committed.
      context.pipeToSelf(
          advance(restore, step.at(RestoreStage.FAILED, step.done()), error),
          (_, _) -> new StepEnded(since, null));
      return;
    }
    if (!error.equals(restore.error())) {
      LOG.warn(
          "The restore of collection {} repeats a step in stage {}: {}",
          name,
          step.stage().label(),
          error.text());
      var _ = advance(restore, step, error);
    }
    workLater();
  }

  private void workLater() {
    timers.startSingleTimer(RetryDue.class, new RetryDue(restore.since()), retries.pause());
  }

  private CompletionStage<Boolean> advance(
      RestoreEntry from, RestoreEntry.Step next, @Nullable Rejection error) {
    return client.commit(new CatalogCommand.AdvanceRestore(collection, from.since(), next, error));
  }

  static Rejection errorOf(Throwable thrown) {
    var failure = Futures.cause(thrown);
    var error =
        failure instanceof RejectedException rejected
            ? rejected.rejection()
            : new Rejection.Internal(
                Objects.requireNonNullElseGet(failure.getMessage(), failure::toString));
    return error.text().length() > MAX_ERROR_CHARS
        ? new Rejection.BadInput(ErrorTextTruncator.abbreviate(error.text(), MAX_ERROR_CHARS))
        : error;
  }
}
