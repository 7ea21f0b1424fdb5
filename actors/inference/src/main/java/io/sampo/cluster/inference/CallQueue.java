package io.sampo.cluster.inference;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the blocking calls of one kind to one model server, a few at a time. Collections, and the
 * requests of each, take turns call by call, so a small one does not wait for all calls of a large
 * one. Thread-safe.
 */
final class CallQueue {
  /** The limit of a sole collection: an eighth of the requests that a client port serves. */
  static final int MAX_REQUESTS = 128;

  private final String server;
  private final ProviderSettings.Limits limits;
  private final long maxBytes;
  private final ExecutorService threads;
  private final Scheduler scheduler;
  private final Semaphore permits;

  /** The collections that have requests in the queue. */
  private final Map<String, Lane> lanes = new HashMap<>();

  /**
   * One collection's part of the queue.
   *
   * @param requests its client requests, each with its number of unfinished runs
   * @param permits limits its calls that run or wait for the server, so that collections alternate
   */
  private record Lane(IdentityHashMap<InferenceContext, Integer> requests, Semaphore permits) {
    long bytes() {
      return requests.keySet().stream().mapToLong(request -> request.memory().bytes()).sum();
    }
  }

  /**
   * Creates an empty queue.
   *
   * @param server the server's name in errors
   * @param maxBytes a sole collection gets no request admitted while its others hold more memory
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
    var lane = admit(request);
    if (lane == null) {
      return RejectedException.failed(
          new Rejection.Overloaded(
              "too many requests are waiting for %s (limit: %d, or %d MiB)"
                  .formatted(server, MAX_REQUESTS, maxBytes >> 20)));
    }
    var allowed =
        timeout == null || timeout.compareTo(limits.timeout()) > 0 ? limits.timeout() : timeout;
    var run = new CallRun(calls, allowed, mustWait, scheduler);
    var done = run.done();
    var workers = new ArrayList<Future<?>>();
    for (int i = Math.min(calls.size(), limits.concurrency()); i > 0; i--) {
      workers.add(threads.submit(() -> run.work(lane.permits(), permits)));
    }
    // The caller continues on a thread of its own: neither on a worker, nor on the shared timer.
    var result =
        scheduler
            .within(allowed, done)
            .whenComplete((_, _) -> release(request, lane))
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

  /** Returns the request's lane, or {@code null} if the queue has no room for it. */
  private synchronized @Nullable Lane admit(InferenceContext request) {
    var lane = lanes.get(request.collection());
    if (lane == null) {
      lane = new Lane(new IdentityHashMap<>(), new Semaphore(limits.concurrency(), true));
    }
    if (!lane.requests().containsKey(request)
        && (isFull(lane, one -> one.requests().size(), MAX_REQUESTS - 1)
            || isFull(lane, Lane::bytes, maxBytes))) {
      return null;
    }
    lanes.put(request.collection(), lane);
    lane.requests().merge(request, 1, Integer::sum);
    return lane;
  }

  /** A collection's own use counts twice, so one that is at the limit leaves room for others. */
  private boolean isFull(Lane own, ToLongFunction<Lane> use, long limit) {
    return (use.applyAsLong(own) + lanes.values().stream().mapToLong(use).sum()) / 2 > limit;
  }

  private synchronized void release(InferenceContext request, Lane lane) {
    lane.requests().computeIfPresent(request, (_, runs) -> runs == 1 ? null : runs - 1);
    if (lane.requests().isEmpty()) {
      lanes.remove(request.collection());
    }
  }
}
