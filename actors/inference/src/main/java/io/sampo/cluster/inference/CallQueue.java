package io.sampo.cluster.inference;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the blocking calls of one kind to one model server, a few at a time. Requests take turns
 * call by call, so a small one does not wait for all calls of a large one. Thread-safe.
 */
final class CallQueue {
  /** An eighth of the requests that a client port serves at a time. */
  static final int MAX_REQUESTS = 128;

  private final String server;
  private final ProviderSettings.Limits limits;
  private final long maxBytes;
  private final ExecutorService threads;
  private final Scheduler scheduler;
  private final Semaphore permits;

  /** The client requests in the queue, each with its number of unfinished runs. */
  private final IdentityHashMap<InferenceContext, Integer> requests = new IdentityHashMap<>();

  /**
   * Creates an empty queue.
   *
   * @param server the server's name in errors
   * @param maxBytes no request is admitted while those in the queue hold more memory
   * @param threads starts a virtual thread for each task
   */
  CallQueue(
      String server,
      ProviderSettings.Limits limits,
      long maxBytes,
      ExecutorService threads,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.server = server;
    this.limits = limits;
    this.maxBytes = maxBytes;
    this.threads = threads;
    this.permits = new Semaphore(limits.concurrency(), true);
  }

  /**
   * Runs the calls as a {@link CallRun}. The timeout or cancelling the result interrupts them.
   *
   * @param timeout applies if it is shorter than the server's
   * @param mustWait whether to wait for a rate limit beyond {@link CallRun#PATIENCE}
   */
  CompletableFuture<Void> run(
      List<ProviderCall> calls,
      InferenceContext request,
      @Nullable Duration timeout,
      BooleanSupplier mustWait) {
    if (calls.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (!admit(request)) {
      return CompletableFuture.failedFuture(
          new RejectedException(
              new Rejection.Overloaded("too many requests are waiting for " + server)));
    }
    var allowed =
        timeout == null || timeout.compareTo(limits.timeout()) > 0 ? limits.timeout() : timeout;
    var run = new CallRun(calls, allowed, mustWait, scheduler);
    var done = run.done();
    var workers = new ArrayList<Future<?>>();
    for (int i = Math.min(calls.size(), limits.concurrency()); i > 0; i--) {
      workers.add(threads.submit(() -> run.work(permits)));
    }
    // The caller continues on a thread of its own: neither on a worker, nor on the shared timer.
    var result =
        scheduler
            .within(allowed, done)
            .whenComplete((_, _) -> release(request))
            .<Void>handleAsync(
                (_, failure) -> {
                  if (failure == null) {
                    return null;
                  }
                  throw new CompletionException(translate(Futures.cause(failure), allowed));
                },
                threads);
    var _ =
        result.whenComplete((_, _) -> {
          done.cancel(false);
          workers.forEach(worker -> worker.cancel(true));
        });
    return result;
  }

  private Throwable translate(Throwable failure, Duration allowed) {
    // Rounded up, because the remainder of a query's timeout is no whole number of seconds.
    var shown = Duration.ofSeconds(allowed.plusSeconds(1).minusNanos(1).toSeconds());
    return failure instanceof TimeoutException
        ? new RejectedException(new Rejection.Timeout("Inference by " + server, shown))
        : failure;
  }

  private synchronized boolean admit(InferenceContext request) {
    if (!requests.containsKey(request)
        && (requests.size() >= MAX_REQUESTS
            || requests.keySet().stream().mapToLong(other -> other.memory().bytes()).sum()
                > maxBytes)) {
      return false;
    }
    requests.merge(request, 1, Integer::sum);
    return true;
  }

  private synchronized void release(InferenceContext request) {
    requests.computeIfPresent(request, (_, runs) -> runs == 1 ? null : runs - 1);
  }
}
