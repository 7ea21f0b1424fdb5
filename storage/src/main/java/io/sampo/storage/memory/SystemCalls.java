package io.sampo.storage.memory;

import io.sampo.storage.system.SystemFunction;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/**
 * What the system can do with memory beyond reading and writing. Looked up only where it is wanted;
 * where it is missing, nothing is done.
 */
final class SystemCalls {

  /** Advice; the numbers are the same on Linux and macOS. */
  static final int NORMAL = 0;

  static final int RANDOM = 1;

  /** Advice that only Linux knows by these numbers. */
  static final int HUGE_PAGES = 14;

  static final int POPULATE_READ = 22;

  /** Of {@code mmap} on Linux: read and write; private and of no file. */
  private static final int READ_WRITE = 3;

  private static final int ANONYMOUS = 0x22;

  private static final FunctionDescriptor RANGE =
      FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG);

  private static final SystemFunction ADVISE =
      SystemFunction.named("madvise", RANGE.appendArgumentLayouts(ValueLayout.JAVA_INT));

  private static final SystemFunction LOCK = SystemFunction.named("mlock", RANGE);
  private static final SystemFunction UNLOCK = SystemFunction.named("munlock", RANGE);
  private static final SystemFunction UNMAP = SystemFunction.named("munmap", RANGE);
  private static final SystemFunction MAP =
      SystemFunction.named(
          "mmap",
          FunctionDescriptor.of(
              ValueLayout.ADDRESS,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_LONG));

  private SystemCalls() {}

  /** Whether the system takes the advice. */
  static boolean advise(MemorySegment memory, int advice) {
    return ADVISE.succeeds(memory, memory.byteSize(), advice);
  }

  static boolean lock(MemorySegment memory) {
    return LOCK.succeeds(memory, memory.byteSize());
  }

  static void unlock(MemorySegment memory) {
    UNLOCK.call(memory, memory.byteSize());
  }

  /**
   * Memory of no file, which takes its place when it is written to; {@code null} if none is had.
   */
  static @Nullable MemorySegment map(long bytes) {
    if (!SystemFunction.IS_LINUX) {
      return null;
    }
    var mapped = MAP.call(MemorySegment.NULL, bytes, READ_WRITE, ANONYMOUS, -1, 0L);
    return mapped instanceof MemorySegment memory && memory.address() != -1 ? memory : null;
  }

  static void unmap(MemorySegment memory) {
    UNMAP.call(memory, memory.byteSize());
  }
}
