package io.sampo.storage.memory;

import io.sampo.storage.system.LibcFunction;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.stream.IntStream;

/** Page-level operations on parts of mapped files. Thread-safe. */
public final class MappedFilePrefetcher {
  private static final long PAGE_BYTES =
      LibcFunction.named("getpagesize", FunctionDescriptor.of(ValueLayout.JAVA_INT)).call()
              instanceof Integer bytes
          ? bytes
          : 4096;

  private static final int SAMPLES = 16;
  private static final VarHandle BYTE = ValueLayout.JAVA_BYTE.varHandle();

  private MappedFilePrefetcher() {}

  /**
   * Extends a slice of a mapped file so that it starts at a page boundary, as system calls require.
   */
  public static MemorySegment aligned(MemorySegment file, MemorySegment part) {
    long offset = part.address() - file.address();
    return file.asSlice(offset - offset % PAGE_BYTES, part.byteSize() + offset % PAGE_BYTES);
  }

  /** Starts reading exactly the pages of a slice, without waiting for them. */
  public static void prefetch(MemorySegment file, MemorySegment part) {
    MemorySyscalls.advise(aligned(file, part), MemorySyscalls.WILL_NEED);
  }

  /** Reads a page-aligned range into the page cache and the page table. Blocks. */
  public static void load(MemorySegment part) {
    if (!LibcFunction.IS_LINUX || !MemorySyscalls.advise(part, MemorySyscalls.POPULATE_READ)) {
      MemorySyscalls.advise(part, MemorySyscalls.WILL_NEED);
      for (long at = 0; at < part.byteSize(); at += PAGE_BYTES) {
        var _ = (byte) BYTE.getVolatile(part, at); // a plain read would be optimized away
      }
    }
  }

  /**
   * Returns true if all sampled pages of a non-empty range are in the page cache. Causes no disk
   * I/O.
   */
  public static boolean areCached(MemorySegment part) {
    return IntStream.range(0, SAMPLES)
        .allMatch(
            i ->
                PageCacheResidency.isResident(
                    part.asSlice(part.byteSize() * (2L * i + 1) / (2 * SAMPLES), 1)));
  }
}
