package io.sampo.cluster.control.job;

import io.sampo.runtime.Futures;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Runs each stage of a {@link StagedJob} once the catalog has committed it, and carries out the
 * job's reactions to failures. Not thread-safe.
 *
 * @param <E> what the catalog holds of the job
 */
public final class StagedJobDriver<E> {
  /** An input of the driver. One whose {@code since} is that of an earlier stage is ignored. */
  public sealed interface Event<E> {}

  /** Delivers the job's current entry, which may be the same as the last one. */
  public record CatalogUpdated<E>(E entry) implements Event<E> {}

  private record TransferRequested<E>(TransferActor transfer) implements Event<E> {}

  private record Succeeded<E>(long since, Duration repeatPause) implements Event<E> {}

  private record Failed<E>(long since, Throwable cause) implements Event<E> {}

  private record RunDue<E>(long since) implements Event<E> {}

  /** Delivers events to {@link #handle} until it is stopped: an actor, or a simulation. */
  public interface Mailbox<E> {
    /** Enqueues the event. Thread-safe. */
    void tell(Event<E> event);

    /** Enqueues the event after a delay. Called on the driver's thread. */
    void tellAfter(Duration delay, Event<E> event);

    /** Starts a transfer that stops with the driver. Called on the driver's thread. */
    void spawn(TransferActor transfer);
  }

  private final StagedJob<E> job;
  private final Mailbox<E> mailbox;
  private E entry;

  /** Starts the entry's stage. */
  public StagedJobDriver(StagedJob<E> job, E entry, Mailbox<E> mailbox) {
    this.job = job;
    this.entry = entry;
    this.mailbox = mailbox;
    run();
  }

  public void handle(Event<E> event) {
    long current = job.since(entry);
    switch (event) {
      case CatalogUpdated<E>(var next) -> follow(next, current);
      case TransferRequested<E>(var transfer) -> mailbox.spawn(transfer);
      case Succeeded<E>(var since, var pause) when since == current -> runAfter(pause);
      case Failed<E>(var since, var cause) when since == current -> react(cause);
      case RunDue<E>(var since) when since == current -> run();
      case Succeeded<E> _, Failed<E> _, RunDue<E> _ -> {}
    }
  }

  private void follow(E next, long before) {
    entry = next;
    if (job.since(next) == before) {
      return;
    }
    var pause = job.onNextStage(next);
    if (pause.isZero()) {
      run();
    } else {
      runAfter(pause);
    }
  }

  private void run() {
    watch(job.run(entry, transfer -> mailbox.tell(new TransferRequested<>(transfer))));
  }

  private void runAfter(Duration pause) {
    mailbox.tellAfter(pause, new RunDue<>(job.since(entry)));
  }

  private void watch(CompletionStage<?> work) {
    long since = job.since(entry);
    var repeatPause = job.repeatPause();
    work.whenComplete((_, failure) -> {
      if (failure == null) {
        repeatPause.ifPresent(pause -> mailbox.tell(new Succeeded<>(since, pause)));
      } else {
        mailbox.tell(new Failed<>(since, Futures.cause(failure)));
      }
    });
  }

  private void react(Throwable cause) {
    switch (job.onFailure(entry, cause)) {
      case StagedJob.Reaction.Retry(var pause) -> runAfter(pause);
      case StagedJob.Reaction.Leave(var commit) -> watch(commit);
    }
  }
}
