package io.sampo.storage.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;

/**
 * Linux scheduling settings that make background threads yield to request threads. They are needed
 * because the JVM ignores Java thread priorities. Every priority uses a long time slice, so that on
 * Linux 6.12 and later a waking thread with a normal slice can preempt the background thread. They
 * have no effect if the OS denies the change.
 */
public enum ThreadPriority {
  /**
   * A normal CPU share. Only the time slice is longer, which lets request threads preempt this one.
   */
  BULK(0),

  /** A tenth of a normal thread's CPU share. */
  BACKGROUND(10);

  private static final long SLICE_NANOS = 5_000_000;
  private static final int NICEST = 19;
  private static final long CALLER = 0;

  // Layout of the first version of struct sched_attr; see sched_setattr(2).
  private static final long ATTRIBUTES_BYTES = 48;
  private static final long POLICY_AT = 4;
  private static final long FLAGS_AT = 8;
  private static final long NICE_AT = 16;
  private static final long RUNTIME_AT = 24;
  private static final int SCHED_OTHER = 0;
  private static final long RESET_ON_FORK = 1;

  /** The system call number of {@code sched_setattr}, or 0 on an unknown architecture. */
  private static final long SCHED_SETATTR =
      switch (System.getProperty("os.arch")) {
        case "amd64" -> 314;
        case "aarch64" -> 274;
        default -> 0;
      };

  private static final long SCHED_GETATTR = SCHED_SETATTR + 1;

  private static final LibcFunction SYSCALL =
      LibcFunction.named(
          "syscall",
          FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG),
          Linker.Option.firstVariadicArg(1));

  private final int niceIncrement;

  ThreadPriority(int niceIncrement) {
    this.niceIncrement = niceIncrement;
  }

  /**
   * Applies this priority to the calling thread permanently. Threads that it starts inherit the
   * nice value but not the time slice.
   */
  public void adopt() {
    if (!LibcFunction.IS_LINUX || SCHED_SETATTR == 0) {
      return;
    }
    try (var arena = Arena.ofConfined()) {
      var attributes = arena.allocate(ATTRIBUTES_BYTES, Long.BYTES);
      // Start from the scheduling attributes of the process, because an operator may have set its
      // priority or policy.
      long process = ProcessHandle.current().pid();
      if (SYSCALL.succeeds(SCHED_GETATTR, process, attributes, ATTRIBUTES_BYTES, 0L)
          && attributes.get(JAVA_INT, POLICY_AT) == SCHED_OTHER) {
        attributes.set(JAVA_LONG, FLAGS_AT, RESET_ON_FORK);
        attributes.set(
            JAVA_INT, NICE_AT, Math.min(NICEST, attributes.get(JAVA_INT, NICE_AT) + niceIncrement));
        attributes.set(JAVA_LONG, RUNTIME_AT, SLICE_NANOS);
        var _ = SYSCALL.call(SCHED_SETATTR, CALLER, attributes, 0L, 0L);
      }
    }
  }
}
