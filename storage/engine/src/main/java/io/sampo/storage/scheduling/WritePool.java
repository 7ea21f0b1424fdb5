package io.sampo.storage.scheduling;

import io.sampo.runtime.ChainedExecutor;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/**
 * Threads that change or open shards, which collections and their shard keys share in turns by
 * time. They are scheduled as those of a {@link ReadPool} are, with three differences:
 *
 * <ul>
 *   <li>No task is rejected. A shard submits one at a time, which bounds the queue.
 *   <li>A task has no deadline to check, so its long loops call {@link #offerTurn}.
 *   <li>Some steps cannot pause, such as a sort, an fsync or the wait for a lock. If all running
 *       tasks are in such steps for {@link #STALL_NANOS}, another tenant's task starts beside them.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class WritePool implements Executor {
  /** How long a small update may keep its place among the small ones. */
  public static final Duration SMALL_SLICE = Duration.ofMillis(2);

  private static final long STALL_NANOS = 5_000_000;

  /** A paused task holds at least 4 MiB for an index or a batch, so one per 32 MiB of heap. */
  private static final int MAX_PAUSED = Math.clamp(Runtime.getRuntime().maxMemory() >> 25, 8, 128);

  private final ReadPool threads;

  /**
   * Starts the threads.
   *
   * @param slots the number of tasks that run at a time
   * @param prepareThread runs first on each thread
   */
  public WritePool(String name, int slots, Runnable prepareThread) {
    threads = new ReadPool(name, slots, MAX_PAUSED + slots, prepareThread, _ -> {});
    threads.watchForStalls(STALL_NANOS);
  }

  /**
   * Lets other tenants run if the current task has used up its slice. A task of a pool pauses, and
   * a small update gives up its place. Does nothing on other threads.
   */
  public static void offerTurn() {
    var _ = ReadPool.offerSlot(System.nanoTime());
  }

  /** Takes a lock that a long task may hold, without keeping a place that other shards need. */
  public static void lock(Lock lock) {
    try {
      if (lock.tryLock(SMALL_SLICE.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    ChainedExecutor.vacate();
    lock.lock();
  }

  /** Returns an executor for the work of one tenant of a collection. */
  public Executor of(UUID collection, Tenant tenant) {
    var ticket = ReadTicket.ofClient(collection, tenant);
    return work -> threads.execute(ReadTask.followUp(ticket, work));
  }

  /** Runs the node's own work, which takes turns like one more collection. */
  @Override
  public void execute(Runnable work) {
    threads.execute(work);
  }

  public int slots() {
    return threads.slots();
  }

  /** Discards the queued tasks, interrupts the others, and waits for each thread to end. */
  public void stop(Duration timeout) throws InterruptedException {
    threads.stop(timeout);
  }
}
