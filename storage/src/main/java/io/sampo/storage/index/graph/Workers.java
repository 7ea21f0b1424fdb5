package io.sampo.storage.index.graph;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Does many small things on several threads, the calling one among them; threads that come late
 * find less to do, or nothing.
 *
 * @param threads how many at most
 * @param cancelled asked often
 */
public record Workers(Executor executor, int threads, BooleanSupplier cancelled) {
  /** Things that a thread takes at a time. */
  private static final int SHARE = 16;

  /** What one thread does of it. */
  interface Work<T> {
    void go(T worker, int from, int to);
  }

  /**
   * Does the things numbered from 0 to {@code count}.
   *
   * @param each one for each thread
   * @throws CancellationException when it was cancelled
   */
  <T> void run(int count, List<T> each, Work<T> work) {
    var next = new AtomicInteger();
    int helpers = Math.min(threads, (count + SHARE - 1) / SHARE) - 1;
    var helping = new ArrayList<Helper>();
    for (int i = 1; i <= helpers; i++) {
      var worker = each.get(i);
      var helper = new Helper(() -> share(next, count, worker, work));
      helping.add(helper);
      helper.start(executor);
    }
    try {
      share(next, count, each.getFirst(), work);
    } finally {
      // Nobody may still write to what the caller will read or let go of.
      next.set(count);
      helping.forEach(Helper::end);
    }
    helping.forEach(Helper::check);
    check();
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
   * Another thread's part. One that has not begun when the others are done never does: the executor
   * may be busy with those who wait for each other here.
   */
  private static final class Helper {
    private final FutureTask<Boolean> task;
    private final AtomicBoolean taken = new AtomicBoolean();

    Helper(Runnable work) {
      task = new FutureTask<>(work, true);
    }

    void start(Executor executor) {
      try {
        executor.execute(
            () -> {
              if (taken.compareAndSet(false, true)) {
                task.run();
              }
            });
      } catch (RejectedExecutionException _) {
        // The others do it.
      }
    }

    /** Returns when it has ended or never will begin. */
    void end() {
      if (taken.compareAndSet(false, true)) {
        task.cancel(false);
        return;
      }
      boolean interrupted = false;
      while (!task.isDone()) {
        try {
          task.get();
        } catch (InterruptedException _) {
          interrupted = true;
        } catch (ExecutionException | CancellationException _) {
          break; // told by `check`
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    /** Fails as the work did. */
    void check() {
      if (task.state() == Future.State.FAILED) {
        throw new IllegalStateException("a part of the build failed", task.exceptionNow());
      }
    }
  }
}
