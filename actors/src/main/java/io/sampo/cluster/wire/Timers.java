package io.sampo.cluster.wire;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * What is to be done later unless it has become needless, which it nearly always has: every
 * question between peers has such times. They are put off to the next tick, so that the timers'
 * thread wakes once for many of them, and never in an idle peer.
 */
public final class Timers {
  static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private static final ScheduledThreadPoolExecutor THREAD = thread();

  private Timers() {}

  private static ScheduledThreadPoolExecutor thread() {
    var daemon = Thread.ofPlatform().daemon().name("sampo-timers").factory();
    var thread = new ScheduledThreadPoolExecutor(1, daemon);
    thread.setRemoveOnCancelPolicy(true); // else answers would be kept for their whole limit
    return thread;
  }

  /**
   * Does it after that time, on a thread that may block for moments.
   *
   * @param needed asked first, on the timers' own thread; must be quick
   */
  public static void later(Duration pause, BooleanSupplier needed, Runnable work) {
    var _ = schedule(pause, needed, work);
  }

  /** Fails it with a {@code TimeoutException} if it is not complete by then. */
  static void limit(CompletableFuture<?> answer, Duration limit) {
    var timeout =
        schedule(
            limit,
            () -> !answer.isDone(),
            () -> answer.completeExceptionally(new TimeoutException("no answer in time")));
    answer.whenComplete((_, _) -> timeout.cancel(false));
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

  /** The nanoseconds from now to the first tick that is not before the end of the pause. */
  static long untilTick(long nowNanos, long pauseNanos) {
    long pause = Math.clamp(pauseNanos, 0, Long.MAX_VALUE - 2 * TICK_NANOS);
    return pause + Math.floorMod(-(Math.floorMod(nowNanos, TICK_NANOS) + pause), TICK_NANOS);
  }
}
