package io.sampo.node.jvm;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Adds carrier threads while no virtual thread gets one, which resolves a deadlock of JDK 25.
 *
 * <p>A virtual thread keeps its carrier while it loads a class, even if it waits for a jar's lock.
 * That lock's owner may wait for a monitor that the JVM has offered to another virtual thread. If
 * all carriers are loading classes, none of them ever continues, and the whole node stops at its
 * next new class. More carriers at all times would let background work crowd out requests.
 *
 * <p>It must load no class from a jar during a check, and therefore does not log.
 */
public final class CarrierGuard implements Runnable, AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The scheduler's own default limit. */
  private static final int MAX_CARRIERS = 256;

  /** The initial capacity of each of the pool's queues. */
  private static final int QUEUE_CAPACITY = 512;

  /** Bounds the tasks that a stall without end can pile up. */
  private static final int MAX_QUEUED = 1 << 16;

  /** A task without effect, which is linked before any stall. */
  private static final Runnable PROBE = Thread::onSpinWait;

  private final VirtualThreadSchedulerMXBean scheduler =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private final int usualCarriers = scheduler.getParallelism();
  private final Thread thread = Thread.ofPlatform().name("sampo-carriers").daemon().unstarted(this);

  private CarrierGuard() {}

  public static CarrierGuard start() {
    var guard = new CarrierGuard();
    guard.thread.start();
    return guard;
  }

  @Override
  public void run() {
    try {
      while (true) {
        if (isStalled()) {
          int more = Math.min(4 * scheduler.getParallelism(), MAX_CARRIERS);
          scheduler.setParallelism(Math.max(more, usualCarriers));
          wakeCarrier();
        } else {
          restore();
          Thread.sleep(INTERVAL);
        }
      }
    } catch (InterruptedException _) {
      restore();
    }
  }

  private boolean isStalled() throws InterruptedException {
    return scheduler.getQueuedVirtualThreadCount() > 0
        && !Thread.startVirtualThread(PROBE).join(INTERVAL);
  }

  /**
   * The pool wakes a carrier only for a task that finds its queue empty or full, so a higher limit
   * alone may have no effect. Each call at least doubles the queued tasks, until that queue is
   * full.
   */
  private void wakeCarrier() {
    long queued = scheduler.getQueuedVirtualThreadCount();
    for (long task = 0; task < queued + QUEUE_CAPACITY && queued < MAX_QUEUED; task++) {
      Thread.startVirtualThread(PROBE);
    }
  }

  private void restore() {
    if (scheduler.getParallelism() != usualCarriers) {
      scheduler.setParallelism(usualCarriers);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
