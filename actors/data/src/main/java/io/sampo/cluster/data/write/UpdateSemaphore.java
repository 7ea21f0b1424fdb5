package io.sampo.cluster.data.write;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A non-blocking semaphore that limits concurrent updates, and shares its permits between
 * collections. Thread-safe.
 *
 * <ul>
 *   <li>A free permit goes to the collection that holds fewest, whose updates start in order.
 *   <li>Slow updates may hold all permits for minutes. A collection that holds none therefore gets
 *       one beyond the limit, up to twice the limit in all.
 *   <li>If the queue is full, an update fails with {@code ShardUnavailable}. A collection's waiting
 *       updates count twice against it, so it leaves room for others.
 * </ul>
 */
public final class UpdateSemaphore {
  /** The maximum number of updates that may wait for a permit, if all are of one collection. */
  static final int MAX_WAITING = 10_000;

  private final int permits;
  private final Executor executor;

  /** The collections that have updates, starting with the one that was served longest ago. */
  private final SequencedMap<String, Lane> lanes = new LinkedHashMap<>();

  private int running;
  private int waiting;

  private static final class Lane {
    final Queue<Runnable> waiting = new ArrayDeque<>();
    int running;
  }

  /** Creates a semaphore with all permits free. Queued updates start on {@code executor}. */
  public UpdateSemaphore(int permits, Executor executor) {
    this.permits = permits;
    this.executor = executor;
  }

  /** Runs an update once a permit is available, and releases the permit when it completes. */
  public <T> CompletionStage<T> run(String collection, Supplier<CompletionStage<T>> change) {
    var result = new CompletableFuture<T>();
    Runnable begin = () -> begin(collection, change, result);
    synchronized (this) {
      var lane = lanes.computeIfAbsent(collection, _ -> new Lane());
      if (!tryAcquire(lane)) {
        if (lane.waiting.size() + waiting >= 2 * MAX_WAITING) {
          removeIfIdle(collection, lane);
          return RejectedException.failed(
              new Rejection.ShardUnavailable(
                  "too many updates wait for their turn (limit: " + MAX_WAITING + ")"));
        }
        lane.waiting.add(begin);
        waiting++;
        return result;
      }
    }
    begin.run();
    return result;
  }

  private boolean tryAcquire(Lane lane) {
    if (running >= (lane.running == 0 ? 2L * permits : permits)) {
      return false;
    }
    running++;
    lane.running++;
    return true;
  }

  private void removeIfIdle(String collection, Lane lane) {
    if (lane.running == 0 && lane.waiting.isEmpty()) {
      lanes.remove(collection);
    }
  }

  private <T> void begin(
      String collection, Supplier<CompletionStage<T>> change, CompletableFuture<T> result) {
    CompletionStage<T> stage;
    try {
      stage = change.get();
    } catch (RuntimeException e) {
      stage = CompletableFuture.failedStage(e);
    }
    stage.whenComplete((response, failure) -> {
      release(collection);
      Futures.complete(result, response, failure);
    });
  }

  private void release(String collection) {
    Runnable next;
    synchronized (this) {
      var own = Objects.requireNonNull(lanes.get(collection));
      running--;
      own.running--;
      lanes.putLast(collection, own);
      removeIfIdle(collection, own);
      var lane = waiting == 0 ? null : findNext();
      if (lane == null || !tryAcquire(lane)) {
        return;
      }
      next = lane.waiting.remove();
      waiting--;
    }
    executor.execute(next);
  }

  private Lane findNext() {
    return lanes.values().stream()
        .filter(lane -> !lane.waiting.isEmpty())
        .min(Comparator.comparingInt(lane -> lane.running))
        .orElseThrow();
  }
}
