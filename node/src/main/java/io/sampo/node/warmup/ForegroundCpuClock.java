package io.sampo.node.warmup;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * Reads the CPU time of the process without its index builds. While the warm-up runs, this is an
 * upper bound of its cost that includes the JIT compilers and the garbage collector.
 */
final class ForegroundCpuClock {
  private ForegroundCpuClock() {}

  static Duration now() {
    var total = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    for (var thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().startsWith("sampo-background")) {
        total = total.minusNanos(Math.max(0, threads.getThreadCpuTime(thread.getThreadId())));
      }
    }
    return total;
  }
}
