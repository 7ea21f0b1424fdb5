package io.sampo.runtime;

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
 * {@link #releaseFollowUp}. Threads are never interrupted. Thread-safe.
 */
public final class ChainedExecutor extends AbstractExecutorService {
  /** Starts all threads, because they inherit its priority, and any thread may submit a task. */
  private static final Executor STARTER =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("sampo-starter").factory());

  private final int parallelism;
  private final Thread.UncaughtExceptionHandler onFailure;
  private final ExecutorService threads;
  private final BlockingQueue<Runnable> toIdleThread = new SynchronousQueue<>();
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final CountDownLatch terminated = new CountDownLatch(1);
  private int running; // includes follow-ups that have not begun
  private boolean isShutdown;

  private record FollowUp(ChainedExecutor executor, Runnable task) {}

  private static final class Worker extends Thread {
    private @Nullable FollowUp followUp;

    Worker(Runnable work, String name) {
      super(null, work, name, 0, /* inheritInheritableThreadLocals= */ false);
      setDaemon(true);
    }
  }

  /** Creates an executor that reports failures to the JVM's default handler. */
  public ChainedExecutor(String name, int parallelism) {
    this(name, parallelism, (thread, e) -> thread.getThreadGroup().uncaughtException(thread, e));
  }

  /** {@code onFailure} gets what a task throws, and the error if no thread can be started. */
  public ChainedExecutor(String name, int parallelism, Thread.UncaughtExceptionHandler onFailure) {
    this.parallelism = parallelism;
    this.onFailure = onFailure;
    var ids = new AtomicInteger();
    ThreadFactory workers = work -> new Worker(work, name + "-" + ids.getAndIncrement());
    threads =
        new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, toIdleThread, workers);
    STARTER.execute(() -> {}); // its own thread must not be started by a background thread either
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
    run(first);
    while (worker.followUp instanceof FollowUp(var executor, var task)) {
      worker.followUp = null;
      var _ = Thread.interrupted(); // it would close the first file that the next task writes
      executor.run(task);
    }
  }

  /** Runs a task, and then passes its place to the first waiting one. */
  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      onFailure.uncaughtException(Thread.currentThread(), e);
    }
    Runnable next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        running--;
        terminateIfDone();
        return;
      }
    }
    schedule(next);
  }

  private void terminateIfDone() {
    if (isShutdown && running == 0) {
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
