package io.sampo.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An executor for one step of a pipeline, which saves the thread wakeups between steps. The first
 * task that a running task submits to any chained executor is its <em>follow-up</em>, and runs next
 * on the same thread. All other tasks get a thread of their own.
 *
 * <p>The executor limits its running tasks, not its threads, and starts the waiting tasks in order.
 * A task that blocks therefore takes nothing from another executor, whichever thread it runs on.
 * But it delays its follow-up, so a task that goes on to block or to do more work must first call
 * {@link #releaseFollowUp}. A task that turns out to be long can {@link #vacate} its place, so that
 * it delays no other. Threads are never interrupted. Thread-safe.
 */
public final class ChainedExecutor extends AbstractExecutorService {
  /** Starts all threads, because they inherit its priority, and any thread may submit a task. */
  private static final Executor STARTER =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("sampo-starter").factory());

  /** Each task that has vacated its place still holds a thread. */
  static final int MAX_VACATED = 64;

  private static final long NO_SLICE = 0;

  private final int parallelism;
  private final long sliceNanos;
  private final Thread.UncaughtExceptionHandler onFailure;
  private final ExecutorService threads;
  private final BlockingQueue<Runnable> toIdleThread = new SynchronousQueue<>();
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final CountDownLatch terminated = new CountDownLatch(1);
  private int running; // includes follow-ups that have not begun
  private int vacated;
  private boolean isShutdown;

  private record FollowUp(ChainedExecutor executor, Runnable task) {}

  private static final class Worker extends Thread {
    private @Nullable FollowUp followUp;

    /** The executor in which the current task has a place; {@code null} if it has vacated that. */
    private @Nullable ChainedExecutor place;

    private long sliceEndNanos;

    Worker(Runnable work, String name) {
      super(null, work, name, 0, /* inheritInheritableThreadLocals= */ false);
      setDaemon(true);
    }
  }

  /** Creates an executor that reports failures to the JVM's default handler. */
  public ChainedExecutor(String name, int parallelism) {
    this(name, parallelism, NO_SLICE, ChainedExecutor::report);
  }

  /** Creates an executor whose tasks {@linkplain #vacateIfDue vacate} their places after a time. */
  public ChainedExecutor(String name, int parallelism, Duration slice) {
    this(name, parallelism, slice.toNanos(), ChainedExecutor::report);
  }

  /** {@code onFailure} gets what a task throws, and the error if no thread can be started. */
  public ChainedExecutor(String name, int parallelism, Thread.UncaughtExceptionHandler onFailure) {
    this(name, parallelism, NO_SLICE, onFailure);
  }

  private ChainedExecutor(
      String name, int parallelism, long sliceNanos, Thread.UncaughtExceptionHandler onFailure) {
    this.parallelism = parallelism;
    this.sliceNanos = sliceNanos;
    this.onFailure = onFailure;
    var ids = new AtomicInteger();
    ThreadFactory workers = work -> new Worker(work, name + "-" + ids.getAndIncrement());
    threads =
        new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, toIdleThread, workers);
    STARTER.execute(() -> {}); // its own thread must not be started by a background thread either
  }

  private static void report(Thread thread, Throwable failure) {
    thread.getThreadGroup().uncaughtException(thread, failure);
  }

  /**
   * Passes the current task's place to the first waiting task, and lets the current one go on
   * without. It keeps the place if {@link #MAX_VACATED} tasks run so. Does nothing on other
   * threads.
   */
  public static void vacate() {
    releaseFollowUp();
    if (Thread.currentThread() instanceof Worker worker
        && worker.place != null
        && worker.place.tryVacate()) {
      worker.place = null;
    }
  }

  /** Calls {@link #vacate} if the current task has used up the slice of its executor. */
  public static void vacateIfDue(long nowNanos) {
    if (Thread.currentThread() instanceof Worker worker
        && worker.place != null
        && worker.place.sliceNanos != NO_SLICE
        && nowNanos - worker.sliceEndNanos >= 0) {
      worker.sliceEndNanos = nowNanos + worker.place.sliceNanos;
      vacate();
    }
  }

  /** Returns true if the current task belongs to a chained executor, and has vacated its place. */
  public static boolean hasVacated() {
    return Thread.currentThread() instanceof Worker worker && worker.place == null;
  }

  private boolean tryVacate() {
    Runnable next;
    synchronized (this) {
      if (vacated == MAX_VACATED) {
        return false;
      }
      vacated++;
      next = passPlace();
    }
    if (next != null) {
      start(next);
    }
    return true;
  }

  /** Returns the waiting task that takes a place, or else frees the place. */
  private @Nullable Runnable passPlace() {
    var next = waiting.poll();
    if (next == null) {
      running--;
    }
    return next;
  }

  /** Starts the current task's follow-up on another thread, if there is one. */
  public static void releaseFollowUp() {
    if (Thread.currentThread() instanceof Worker worker
        && worker.followUp instanceof FollowUp(var executor, var task)) {
      worker.followUp = null;
      executor.start(task);
    }
  }

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      if (isShutdown) {
        throw new RejectedExecutionException("the executor is shut down");
      }
      if (running == parallelism) {
        waiting.add(task);
        return;
      }
      running++;
    }
    schedule(task);
  }

  private void schedule(Runnable task) {
    if (Thread.currentThread() instanceof Worker worker && worker.followUp == null) {
      worker.followUp = new FollowUp(this, task);
    } else {
      start(task);
    }
  }

  private void start(Runnable task) {
    Runnable chain = () -> runChain(task);
    if (!toIdleThread.offer(chain)) {
      STARTER.execute(() -> startThread(chain));
    }
  }

  private void startThread(Runnable chain) {
    try {
      threads.execute(chain);
    } catch (OutOfMemoryError noThread) {
      onFailure.uncaughtException(Thread.currentThread(), noThread);
    }
  }

  private void runChain(Runnable first) {
    var worker = (Worker) Thread.currentThread();
    run(worker, first);
    while (worker.followUp instanceof FollowUp(var executor, var task)) {
      worker.followUp = null;
      var _ = Thread.interrupted(); // it would close the first file that the next task writes
      executor.run(worker, task);
    }
  }

  /** Runs a task, and then passes its place to the first waiting one. */
  private void run(Worker worker, Runnable task) {
    worker.place = this;
    if (sliceNanos != NO_SLICE) {
      worker.sliceEndNanos = System.nanoTime() + sliceNanos;
    }
    try {
      task.run();
    } catch (Throwable e) {
      onFailure.uncaughtException(Thread.currentThread(), e);
    }
    Runnable next = null;
    synchronized (this) {
      if (worker.place == null) {
        vacated--;
      } else {
        next = passPlace();
      }
      terminateIfDone();
    }
    if (next != null) {
      schedule(next);
    }
  }

  private void terminateIfDone() {
    if (isShutdown && running == 0 && vacated == 0) {
      threads.shutdown();
      terminated.countDown();
    }
  }

  @Override
  public synchronized void shutdown() {
    isShutdown = true;
    terminateIfDone();
  }

  @Override
  public synchronized List<Runnable> shutdownNow() {
    var dropped = List.copyOf(waiting);
    waiting.clear();
    shutdown();
    return dropped;
  }

  @Override
  public synchronized boolean isShutdown() {
    return isShutdown;
  }

  @Override
  public boolean isTerminated() {
    return terminated.getCount() == 0;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return terminated.await(timeout, unit);
  }
}
