package io.sampo.cluster.inference;

import io.sampo.runtime.Backoff;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one request to one model server, shared by a few workers. Thread-safe.
 *
 * <p>A rate limit pauses the run, and only the rejected call is repeated. A pause holds no turn in
 * the queue, because other requests may use other models or keys. After a failure no call starts,
 * but the running ones finish, since they are billed anyway.
 */
final class CallRun {
  /**
   * Pauses end within this time from the start, unless the request must wait. Qdrant's Python
   * client gives up after 5 s by default, but its uploads repeat a 429 as often as needed.
   */
  static final Duration PATIENCE = Duration.ofMillis(3500);

  /** A short delay doubles with each rejection of a call, up to this. */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(8);

  private record Attempt(ProviderCall call, long lastPauseNanos) {}

  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private final Deque<Attempt> waiting = new ArrayDeque<>();
  private final Duration timeout;
  private final BooleanSupplier mustWait;
  private final Scheduler scheduler;
  private final long startNanos;

  /** The end of the pause, counted from the start. */
  private long resumeNanos;

  private int running;
  private @Nullable Throwable failure;

  /** While {@code mustWait} is true, pauses may take the whole timeout. */
  CallRun(
      List<ProviderCall> calls, Duration timeout, BooleanSupplier mustWait, Scheduler scheduler) {
    calls.forEach(call -> waiting.add(new Attempt(call, 0)));
    this.timeout = timeout;
    this.mustWait = mustWait;
    this.scheduler = scheduler;
    startNanos = scheduler.nanoTime();
  }

  /** Completes when all calls have succeeded, or with the first failure once none is running. */
  CompletableFuture<Void> done() {
    return done;
  }

  /**
   * Makes calls, each with a permit of both semaphores, until none is left or the thread is
   * interrupted.
   */
  void work(Semaphore ofCollection, Semaphore ofServer) {
    try {
      while (hasWork()) {
        scheduler.waitFor(Duration.ofNanos(pauseNanos()));
        ofCollection.acquire();
        try {
          executeNext(ofServer);
        } finally {
          ofCollection.release();
        }
      }
    } catch (InterruptedException e) {
      done.completeExceptionally(e);
    }
  }

  private void executeNext(Semaphore turns) throws InterruptedException {
    turns.acquire();
    try {
      var next = take();
      if (next != null) {
        execute(next);
      }
    } finally {
      turns.release();
    }
  }

  private void execute(Attempt attempt) {
    try {
      prepend(attempt.call().run());
    } catch (RuntimeException | Error e) {
      if (!(e instanceof RejectedException rejected
          && rejected.rejection() instanceof Rejection.RateLimited limit
          && tryPause(attempt, limit.retryAfter()))) {
        fail(e);
      }
    }
    finish();
  }

  private synchronized boolean hasWork() {
    return failure == null && !done.isDone() && !waiting.isEmpty();
  }

  private synchronized long pauseNanos() {
    return resumeNanos - elapsedNanos();
  }

  private synchronized @Nullable Attempt take() {
    if (!hasWork() || pauseNanos() > 0) {
      return null;
    }
    running++;
    return waiting.remove();
  }

  /** Parts go first, so that a fault of every input is found after a few calls. */
  private synchronized void prepend(List<ProviderCall> parts) {
    parts.reversed().forEach(part -> waiting.addFirst(new Attempt(part, 0)));
  }

  private synchronized boolean tryPause(Attempt attempt, Duration delay) {
    long nanos =
        Math.max(delay.toNanos(), Backoff.next(attempt.lastPauseNanos(), 0, MAX_BACKOFF.toNanos()));
    long end = elapsedNanos() + nanos;
    if (end >= timeout.toNanos() || (end > PATIENCE.toNanos() && !mustWait.getAsBoolean())) {
      return false;
    }
    resumeNanos = Math.max(resumeNanos, end);
    waiting.addFirst(new Attempt(attempt.call(), nanos));
    return true;
  }

  private synchronized void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  private synchronized void finish() {
    running--;
    if (running == 0 && failure != null) {
      done.completeExceptionally(failure);
    } else if (running == 0 && waiting.isEmpty()) {
      done.complete(null);
    }
  }

  private long elapsedNanos() {
    return scheduler.nanoTime() - startNanos;
  }
}
