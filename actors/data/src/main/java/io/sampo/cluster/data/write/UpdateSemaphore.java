package io.sampo.cluster.data.write;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A non-blocking FIFO semaphore that limits concurrent updates. If its queue is full, updates fail
 * with {@code ShardUnavailable}. Thread-safe.
 */
public final class UpdateSemaphore {
  /** The maximum number of updates that may wait for a permit. */
  static final int MAX_WAITING = 10_000;

  private final Executor executor;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int free;

  /** Creates a semaphore with all permits free. Queued updates start on {@code executor}. */
  public UpdateSemaphore(int permits, Executor executor) {
    this.free = permits;
    this.executor = executor;
  }

  /** Runs an update once a permit is available, and releases the permit when it completes. */
  public <T> CompletionStage<T> run(Supplier<CompletionStage<T>> change) {
    var result = new CompletableFuture<T>();
    Runnable begin = () -> begin(change, result);
    synchronized (this) {
      if (free == 0) {
        if (waiting.size() == MAX_WAITING) {
          return CompletableFuture.failedStage(
              new RejectedException(
                  new Rejection.ShardUnavailable("too many updates wait for their turn")));
        }
        waiting.add(begin);
        return result;
      }
      free--;
    }
    begin.run();
    return result;
  }

  private <T> void begin(Supplier<CompletionStage<T>> change, CompletableFuture<T> result) {
    CompletionStage<T> stage;
    try {
      stage = change.get();
    } catch (RuntimeException e) {
      stage = CompletableFuture.failedStage(e);
    }
    stage.whenComplete((response, failure) -> {
      release();
      if (failure == null) {
        result.complete(response);
      } else {
        result.completeExceptionally(failure);
      }
    });
  }

  private void release() {
    Runnable next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        free++;
        return;
      }
    }
    executor.execute(next);
  }
}
