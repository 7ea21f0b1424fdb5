package io.sampo.node.warmup;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * Reads the CPU time of the process, excluding index builds. This gives an upper bound on the cost
 * of the JIT warm-up, including the work of the compilers and the garbage collector.
 */
final class WarmupCpuTimeMeter {
  private WarmupCpuTimeMeter() {}

  /** Returns the CPU time of the whole process, with its index builds. */
  static Duration total() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  static Duration now() {
    var total = total();
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    for (var thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().startsWith("sampo-background")) {
        total = total.minusNanos(Math.max(0, threads.getThreadCpuTime(thread.getThreadId())));
      }
    }
    return total;
  }
}
