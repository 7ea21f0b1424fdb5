package io.sampo.storage.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;

/**
 * How a thread gives way to requests in the scheduler of Linux, where the JVM ignores its own
 * priorities. Each kind asks for a long time slice: from Linux 6.12 on, a thread with the usual
 * slice that wakes up may then interrupt it. Nothing changes where the system refuses.
 */
public enum ThreadPriority {
  /** Keeps its whole share of a processor that others want too. */
  BULK(0),

  /** Gets a third of another thread's share. With less, a busy server would stay slow for long. */
  COMPILER(5),

  /** Gets a tenth of another thread's share. */
  BACKGROUND(10);

  private static final long SLICE_NANOS = 5_000_000;
  private static final int NICEST = 19;
  private static final long CALLER = 0;

  // struct sched_attr of sched_setattr(2), in its first form.
  private static final long ATTRIBUTES_BYTES = 48;
  private static final long POLICY_AT = 4;
  private static final long FLAGS_AT = 8;
  private static final long NICE_AT = 16;
  private static final long RUNTIME_AT = 24;
  private static final int SCHED_OTHER = 0;
  private static final long RESET_ON_FORK = 1;

  /** The number of that call, 0 = unknown; few C libraries have a function for it. */
  private static final long SCHED_SETATTR =
      switch (System.getProperty("os.arch")) {
        case "amd64" -> 314;
        case "aarch64" -> 274;
        default -> 0;
      };

  private static final long SCHED_GETATTR = SCHED_SETATTR + 1;

  private static final SystemFunction SYSCALL =
      SystemFunction.named(
          "syscall",
          FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG),
          Linker.Option.firstVariadicArg(1));

  private final int nicer;

  ThreadPriority(int nicer) {
    this.nicer = nicer;
  }

  /**
   * Gives it to the calling thread, for good. Threads that it starts inherit its share, not its
   * slice.
   */
  public void adopt() {
    assign(CALLER);
  }

  /** Gives it to the thread of this process that has that id in the system. */
  public void assign(long thread) {
    if (!SystemFunction.IS_LINUX || SCHED_SETATTR == 0) {
      return;
    }
    try (var arena = Arena.ofConfined()) {
      var attributes = arena.allocate(ATTRIBUTES_BYTES, Long.BYTES);
      // Relative to the process, which an operator may have given a priority or a policy.
      long process = ProcessHandle.current().pid();
      if (SYSCALL.succeeds(SCHED_GETATTR, process, attributes, ATTRIBUTES_BYTES, 0L)
          && attributes.get(JAVA_INT, POLICY_AT) == SCHED_OTHER) {
        attributes.set(JAVA_LONG, FLAGS_AT, RESET_ON_FORK);
        attributes.set(
            JAVA_INT, NICE_AT, Math.min(NICEST, attributes.get(JAVA_INT, NICE_AT) + nicer));
        attributes.set(JAVA_LONG, RUNTIME_AT, SLICE_NANOS);
        var _ = SYSCALL.call(SCHED_SETATTR, thread, attributes, 0L, 0L);
      }
    }
  }
}
