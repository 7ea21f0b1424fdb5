package io.sampo.cluster.control.catalog;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Counts allocated bytes, which show a copy or a scan of a large map without measuring time. */
public final class Allocations {
  private Allocations() {}

  /** Returns the least that a repeatable task allocates in a few runs; the first loads classes. */
  public static long of(Runnable task) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    for (int run = 0; run < 5; run++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      task.run();
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
    }
    return least;
  }
}
