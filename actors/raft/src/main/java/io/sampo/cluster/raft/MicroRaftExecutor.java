package io.sampo.cluster.raft;

import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.impl.task.LeaderBackoffResetTask;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.impl.task.PreVoteTimeoutTask;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Runs MicroRaft's tasks on the Raft thread and converts their delays with {@link
 * MicroRaftTimeConverter}. Delays in seconds and the leader's resend backoff are scaled to the
 * heartbeat interval; election timeouts stay in real time.
 */
final class MicroRaftExecutor implements RaftNodeExecutor {
  private static final long MILLI_NANOS = 1_000_000;

  private final RaftThread thread;
  private final MicroRaftTimeConverter timing;
  private final RandomGenerator random;
  private final MicroRaftNodeRunner runner;
  private boolean beating;

  MicroRaftExecutor(
      RaftThread thread,
      MicroRaftTimeConverter timing,
      RandomGenerator random,
      MicroRaftNodeRunner runner) {
    this.thread = thread;
    this.timing = timing;
    this.random = random;
    this.runner = runner;
  }

  /** Runs the task inline if called from another Raft task, and queues it otherwise. */
  @Override
  public void execute(Runnable task) {
    if (runner.within()) {
      task.run();
    } else {
      submit(task);
    }
  }

  @Override
  public void submit(Runnable task) {
    thread.execute(() -> runner.run(task));
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    Runnable due =
        () -> {
          if ((task instanceof LeaderElectionTimeoutTask && runner.delaysElections())
              || (task instanceof HeartbeatTask && runner.isOutdatedSoleVoter())) {
            schedule(task, delay, unit);
          } else {
            runner.run(task);
          }
        };
    thread.schedule(due, delayNanos(task, delay, unit));
  }

  private long delayNanos(Runnable task, long delay, TimeUnit unit) {
    var nanos = unit.toNanos(delay);
    if (task instanceof HeartbeatTask && !beating) {
      // A single voter becomes leader in its heartbeat task, so run the first one immediately.
      beating = true;
      return 0;
    }
    if (task instanceof LeaderElectionTimeoutTask || task instanceof PreVoteTimeoutTask) {
      // Add jitter to resolve split votes sooner. MicroRaft itself adds only 100 ms.
      return nanos + random.nextLong(Math.max(1, nanos * 2 / 3 / MILLI_NANOS)) * MILLI_NANOS;
    }
    return unit == TimeUnit.SECONDS || task instanceof LeaderBackoffResetTask
        ? timing.realNanos(nanos)
        : nanos;
  }
}
