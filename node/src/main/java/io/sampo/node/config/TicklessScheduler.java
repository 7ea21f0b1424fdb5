package io.sampo.node.config;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * A Pekko scheduler whose thread wakes only when a timer is due. Pekko's own wakes at every tick,
 * even on an idle node. Timers still expire on ticks, so that they share wakeups. Thread-safe.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
  /** Over a century; a longer delay could overflow. */
  private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 2;

  private final long tickNanos;
  private final ScheduledThreadPoolExecutor thread;

  /** The pending timers that Pekko needs to run at shutdown, for example to stop dispatchers. */
  private final Set<Timer> runOnClose = ConcurrentHashMap.newKeySet();

  /** Creates the scheduler. Pekko finds this constructor by its parameters. */
  public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    tickNanos = config.getDuration("pekko.scheduler.tick-duration").toNanos();
    thread = new ScheduledThreadPoolExecutor(1, threads);
    thread.setRemoveOnCancelPolicy(true);
  }

  @Override
  public double maxFrequency() {
    return (double) TimeUnit.SECONDS.toNanos(1) / tickNanos;
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    return new Timer(task, executor).start(delay.toNanos());
  }

  @Override
  @SuppressWarnings("deprecation") // Pekko implements scheduleAtFixedRate with this method
  public Cancellable schedule(
      FiniteDuration delay, FiniteDuration interval, Runnable task, ExecutionContext executor) {
    var repetition = new Repetition(delay.toNanos(), interval.toNanos(), task, executor);
    repetition.startNext();
    return repetition;
  }

  @Override
  public void close() {
    thread.shutdownNow();
    runOnClose.forEach(Timer::runNow);
  }

  private enum State {
    PENDING,
    EXPIRED,
    CANCELLED
  }

  private final class Timer implements Cancellable {
    private final Runnable task;
    private final ExecutionContext executor;
    private final AtomicReference<State> state = new AtomicReference<>(State.PENDING);
    private volatile @Nullable Future<?> queued;

    Timer(Runnable task, ExecutionContext executor) {
      this.task = task;
      this.executor = executor;
    }

    Timer start(long delayNanos) {
      if (delayNanos <= 0 && !thread.isShutdown()) {
        expire();
        return this;
      }
      if (task instanceof TaskRunOnClose) {
        runOnClose.add(this);
      }
      long delay = Math.min(delayNanos, MAX_DELAY_NANOS);
      long toTick = Math.floorMod(-(System.nanoTime() + delay), tickNanos);
      try {
        queued = thread.schedule(this::expire, delay + toTick, TimeUnit.NANOSECONDS);
        return this;
      } catch (RejectedExecutionException e) {
        cancel();
        // Pekko recognizes a closed scheduler by these two types.
        throw new IllegalStateException(new SchedulerException("the scheduler is closed"));
      }
    }

    private boolean end(State how) {
      if (task instanceof TaskRunOnClose) {
        runOnClose.remove(this);
      }
      return state.compareAndSet(State.PENDING, how);
    }

    private void expire() {
      finish(() -> executor.execute(task));
    }

    void runNow() {
      finish(task);
    }

    private void finish(Runnable action) {
      try {
        if (end(State.EXPIRED)) {
          action.run();
        }
      } catch (RuntimeException e) {
        executor.reportFailure(e);
      }
    }

    @Override
    public boolean cancel() {
      var future = queued;
      if (future != null) {
        future.cancel(false);
      }
      return end(State.CANCELLED);
    }

    @Override
    public boolean isCancelled() {
      return state.get() == State.CANCELLED;
    }
  }

  /** Runs a task at a fixed rate, never concurrently, until it is cancelled or throws. */
  private final class Repetition implements Cancellable, Runnable {
    private final long intervalNanos;
    private final Runnable task;
    private final ExecutionContext executor;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private long dueNanos;
    private volatile @Nullable Timer next;

    Repetition(long delayNanos, long intervalNanos, Runnable task, ExecutionContext executor) {
      this.dueNanos = System.nanoTime() + Math.clamp(delayNanos, 0, MAX_DELAY_NANOS);
      this.intervalNanos = Math.clamp(intervalNanos, tickNanos, MAX_DELAY_NANOS);
      this.task = task;
      this.executor = executor;
    }

    void startNext() {
      var timer = new Timer(this, executor);
      next = timer;
      timer.start(Math.max(1, dueNanos - System.nanoTime()));
    }

    @Override
    public void run() {
      try {
        if (!cancelled.get()) {
          task.run();
          dueNanos += intervalNanos;
          startNext();
        }
      } catch (RuntimeException e) {
        // Pekko throws this type if the task's actor has stopped.
        if (!(e instanceof SchedulerException || e.getCause() instanceof SchedulerException)) {
          throw e;
        }
      }
    }

    @Override
    public boolean cancel() {
      boolean isFirst = cancelled.compareAndSet(false, true);
      var timer = next;
      if (timer != null) {
        timer.cancel();
      }
      return isFirst;
    }

    @Override
    public boolean isCancelled() {
      return cancelled.get();
    }
  }
}
