package io.sampo.cluster.raft;

/**
 * The single thread and the clock of a Raft group. The group has its own thread because it blocks
 * on disk writes. Simulations substitute a deterministic implementation.
 */
public interface RaftThread {
  /** Queues a task in FIFO order. Thread-safe. Tasks submitted after shutdown are dropped. */
  void execute(Runnable task);

  /** Runs a task after a delay; 0 means as soon as possible. */
  void schedule(Runnable task, long delayNanos);

  /** Returns monotonic time, as {@code System.nanoTime} does. */
  long nanoTime();

  /** Shuts the thread down and drops pending tasks. May be called from the thread itself. */
  void end();

  static RaftThread named(String name) {
    return new DedicatedRaftThread(name);
  }
}
