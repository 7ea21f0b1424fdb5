package io.sampo.storage.system;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;

/** The priority of threads in the system's scheduler; the JVM ignores its own on Linux. */
public final class ThreadPriority {
  /** About a tenth of a processor that another thread wants too, and all of an idle one. */
  private static final int LOW = 10;

  private static final int PRIO_PROCESS = 0;
  private static final int CALLER = 0;

  private static final SystemFunction SETPRIORITY =
      SystemFunction.named(
          "setpriority",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT));

  private ThreadPriority() {}

  /**
   * Lets the calling thread give way to others, for good; so do the threads that it starts. Only on
   * Linux: other systems would lower the whole process.
   */
  public static void lower() {
    if (SystemFunction.IS_LINUX) {
      var _ = SETPRIORITY.call(PRIO_PROCESS, CALLER, LOW);
    }
  }
}
