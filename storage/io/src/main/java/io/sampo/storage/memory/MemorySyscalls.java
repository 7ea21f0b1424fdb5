package io.sampo.storage.memory;

import io.sampo.storage.system.LibcFunction;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/**
 * Wrappers for {@code madvise}, {@code mlock} and {@code mmap}. Each is looked up lazily and does
 * nothing if the OS lacks it.
 */
final class MemorySyscalls {

  /** {@code madvise} codes that are the same on Linux and macOS. */
  static final int NORMAL = 0;

  static final int RANDOM = 1;
  static final int WILL_NEED = 3;

  /** Linux-only {@code madvise} codes. */
  static final int HUGE_PAGES = 14;

  static final int POPULATE_READ = 22;

  /** Linux {@code mmap} arguments: read and write access, and a private anonymous mapping. */
  private static final int READ_WRITE = 3;

  private static final int ANONYMOUS = 0x22;

  private static final int READ = 1;
  private static final int FIXED = 0x10;

  private static final FunctionDescriptor RANGE =
      FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG);

  private static final LibcFunction ADVISE =
      LibcFunction.named("madvise", RANGE.appendArgumentLayouts(ValueLayout.JAVA_INT));

  private static final LibcFunction LOCK = LibcFunction.named("mlock", RANGE);
  private static final LibcFunction UNLOCK = LibcFunction.named("munlock", RANGE);
  private static final LibcFunction UNMAP = LibcFunction.named("munmap", RANGE);
  private static final LibcFunction MAP =
      LibcFunction.named(
          "mmap",
          FunctionDescriptor.of(
              ValueLayout.ADDRESS,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_LONG));

  private MemorySyscalls() {}

  /** Passes a usage hint for the memory to the kernel. Returns true on success. */
  static boolean advise(MemorySegment memory, int advice) {
    return ADVISE.succeeds(memory, memory.byteSize(), advice);
  }

  static boolean lock(MemorySegment memory) {
    return LOCK.succeeds(memory, memory.byteSize());
  }

  static void unlock(MemorySegment memory) {
    UNLOCK.call(memory, memory.byteSize());
  }

  /** Maps anonymous memory, which is committed on first write. Returns {@code null} on failure. */
  static @Nullable MemorySegment map(long bytes) {
    if (!LibcFunction.IS_LINUX) {
      return null;
    }
    var mapped = MAP.call(MemorySegment.NULL, bytes, READ_WRITE, ANONYMOUS, -1, 0L);
    return mapped instanceof MemorySegment memory && memory.address() != -1 ? memory : null;
  }

  static void unmap(MemorySegment memory) {
    UNMAP.call(memory, memory.byteSize());
  }

  /** Puts read-only anonymous pages in the place of a whole mapping. Linux only. */
  static void replaceWithZeros(MemorySegment mapped) {
    if (LibcFunction.IS_LINUX) {
      MAP.call(mapped, mapped.byteSize(), READ, ANONYMOUS | FIXED, -1, 0L);
    }
  }
}
