package io.sampo.cluster.wire;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Coarse timers for request timeouts, nearly all of which are cancelled. Deadlines are rounded up
 * to a 25 ms tick, so one wakeup of the timer thread handles many of them. The thread does not wake
 * while the peer is idle.
 */
public final class CoarseTimeoutScheduler {
  static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private static final ScheduledThreadPoolExecutor THREAD = thread();

  private CoarseTimeoutScheduler() {}

  private static ScheduledThreadPoolExecutor thread() {
    var daemon = Thread.ofPlatform().daemon().name("sampo-timers").factory();
    var thread = new ScheduledThreadPoolExecutor(1, daemon);
    // Remove cancelled timers at once. Otherwise each retains its response until the deadline.
    thread.setRemoveOnCancelPolicy(true);
    return thread;
  }

  /**
   * Runs {@code work} after a delay. The work may block briefly.
   *
   * @param needed evaluated on the timer thread when the delay ends, so it must be fast; if it
   *     returns false, the work is skipped
   */
  public static void later(Duration pause, BooleanSupplier needed, Runnable work) {
    var _ = schedule(pause, needed, work);
  }

  /** Fails a future with a {@code TimeoutException} unless it completes within {@code limit}. */
  static void limit(CompletableFuture<?> response, Duration limit) {
    var timeout =
        schedule(
            limit,
            () -> !response.isDone(),
            () -> response.completeExceptionally(new TimeoutException("the request timed out")));
    response.whenComplete((_, _) -> timeout.cancel(false));
  }

  private static Future<?> schedule(Duration pause, BooleanSupplier needed, Runnable work) {
    return THREAD.schedule(
        () -> {
          if (needed.getAsBoolean()) {
            Thread.startVirtualThread(work);
          }
        },
        untilTick(System.nanoTime(), pause.toNanos()),
        TimeUnit.NANOSECONDS);
  }

  /**
   * Returns the delay in nanoseconds, rounded up so that it expires on the next 25 ms timer tick.
   */
  static long untilTick(long nowNanos, long pauseNanos) {
    long pause = Math.clamp(pauseNanos, 0, Long.MAX_VALUE - 2 * TICK_NANOS);
    return pause + Math.floorMod(-(Math.floorMod(nowNanos, TICK_NANOS) + pause), TICK_NANOS);
  }
}
