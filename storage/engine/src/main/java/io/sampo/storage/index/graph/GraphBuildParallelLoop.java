package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.vector.VectorRows;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cancellable parallel for-loop. The calling thread takes part, so the loop completes even if the
 * executor is busy.
 *
 * @param threads maximum number of threads
 * @param cancelled polled often
 */
public record GraphBuildParallelLoop(Executor executor, int threads, BooleanSupplier cancelled) {
  /** Items that a thread claims at a time. */
  private static final int SHARE = 16;

  /** The loop body for a range of items, given the thread's own worker state. */
  interface Work<T> {
    void go(T worker, int from, int to);
  }

  /**
   * Runs {@code work} on items {@code [0, count)} in parallel, and waits for it.
   *
   * @param each one worker state per thread
   * @throws CancellationException if the build is cancelled
   */
  <T> void run(int count, List<T> each, Work<T> work) {
    var next = new AtomicInteger();
    int helpers = Math.min(threads, (count + SHARE - 1) / SHARE) - 1;
    var helping = new ArrayList<Helper>();
    for (int i = 1; i <= helpers; i++) {
      var worker = each.get(i);
      var helper = new Helper();
      helping.add(helper);
      helper.start(executor, () -> share(next, count, worker, work));
    }
    try {
      share(next, count, each.getFirst(), work);
    } finally {
      // Wait for all helpers, as the caller may read or free what they write.
      next.set(count);
      helping.forEach(Helper::end);
    }
    helping.forEach(Helper::check);
    check();
  }

  /** Receives vectors on one thread. The array is reused. */
  interface VectorConsumer {
    void accept(int index, float[] vector);
  }

  /**
   * Reads the vectors of {@code count} rows in parallel, with one consumer per thread. A consumer
   * receives each vector with its index relative to row {@code first}. All rows of a 32-row block
   * go to the same consumer.
   */
  void forEachVector(VectorRows rows, int first, int count, Supplier<VectorConsumer> newConsumer) {
    int block = BinaryQuantizedBlockEncoder.BLOCK;
    run(
        Math.ceilDiv(count, block),
        Stream.generate(newConsumer).limit(threads).toList(),
        (consumer, from, to) -> {
          var vector = new float[rows.dimension()];
          for (int index = from * block; index < Math.min(count, to * block); index++) {
            rows.read(first + index, vector);
            consumer.accept(index, vector);
          }
        });
  }

  /** Throws a {@link CancellationException} if the build was cancelled. */
  public void check() {
    if (cancelled.getAsBoolean()) {
      throw new CancellationException("the build was cancelled");
    }
  }

  private <T> void share(AtomicInteger next, int count, T worker, Work<T> work) {
    for (int from = next.getAndAdd(SHARE); from < count; from = next.getAndAdd(SHARE)) {
      if (cancelled.getAsBoolean()) {
        return;
      }
      work.go(worker, from, Math.min(count, from + SHARE));
    }
  }

  /**
   * One helper thread's task. It is cancelled if it has not started when the work is done: waiting
   * for it could deadlock a saturated executor.
   */
  private static final class Helper {
    /** Completes with the failure of a task that has run, or with {@code null}. */
    private final CompletableFuture<@Nullable Throwable> done = new CompletableFuture<>();

    private final AtomicBoolean taken = new AtomicBoolean();

    void start(Executor executor, Runnable work) {
      try {
        executor.execute(() -> {
          if (taken.compareAndSet(false, true)) {
            try {
              work.run();
              done.complete(null);
            } catch (RuntimeException | Error e) {
              done.complete(e);
            }
          }
        });
      } catch (RejectedExecutionException _) {
        // The executor rejected this helper, so the other threads do its share of the work.
      }
    }

    /** Waits for the task, even if interrupted, or cancels it if it has not started. */
    void end() {
      if (!taken.compareAndSet(false, true)) {
        done.join(); // `check` reports the failure
      }
    }

    /** Rethrows the task's failure, if any. */
    void check() {
      var failure = done.getNow(null);
      if (failure != null) {
        throw new IllegalStateException("a part of the build failed", failure);
      }
    }
  }
}
