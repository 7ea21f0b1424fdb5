package io.sampo.cluster.raft;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@code RaftThread} backed by its own platform thread. */
final class DedicatedRaftThread implements RaftThread {
  private static final Logger LOG = LoggerFactory.getLogger(DedicatedRaftThread.class);

  private final ScheduledThreadPoolExecutor executor;

  DedicatedRaftThread(String name) {
    executor =
        new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name(name).daemon(true).factory());
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void execute(Runnable task) {
    schedule(task, 0);
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    try {
      executor.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException _) {
      LOG.trace("Dropping a task because the Raft thread has stopped");
    }
  }

  /** Runs the task and logs its failure, which the executor would otherwise swallow. */
  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error("A task on the Raft thread failed", e);
      throw e;
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void end() {
    executor.shutdown();
  }
}
