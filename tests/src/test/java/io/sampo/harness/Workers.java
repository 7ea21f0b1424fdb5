package io.sampo.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Threads that each repeat a step until they are stopped. One whose step throws ends. */
public final class Workers implements AutoCloseable {
  private final CountDownLatch over = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /** Starts a thread whose step gets the number of its turn, from 0. */
  public void repeat(Duration pause, LongConsumer step) {
    repeat(turn -> {
      step.accept(turn);
      return pause;
    });
  }

  /** Starts a thread whose step also returns how long to pause after it. */
  public void repeat(LongFunction<Duration> step) {
    threads.add(Thread.ofPlatform().daemon().start(() -> work(step)));
  }

  private void work(LongFunction<Duration> step) {
    try {
      long turn = 0;
      while (!over.await(step.apply(turn).toNanos(), TimeUnit.NANOSECONDS)) {
        turn++;
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      failure.compareAndSet(null, e);
    }
  }

  /** Throws what the first step to fail has thrown. */
  public void requireNoFailure() {
    var first = failure.get();
    if (first != null) {
      throw Violation.of(first);
    }
  }

  /** Stops the threads, and waits for their current steps. */
  public void stop() {
    over.countDown();
    threads.forEach(thread -> Waits.await(thread::join));
  }

  /** Stops the threads, and fails if one of them has failed. */
  @Override
  public void close() {
    stop();
    requireNoFailure();
  }
}
