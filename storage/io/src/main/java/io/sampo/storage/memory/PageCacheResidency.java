package io.sampo.storage.memory;

import io.sampo.storage.system.LibcFunction;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;

/** Measures how much of a mapped file is in the page cache, without loading any of it. */
public final class PageCacheResidency {
  private static final int PAGES_PER_CALL = 1 << 16;
  private static final LibcFunction MINCORE =
      LibcFunction.named(
          "mincore",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.ADDRESS));

  private PageCacheResidency() {}

  /** Returns false if the OS reports that the first page of the range is not in memory. */
  static boolean isResident(MemorySegment mapped) {
    long page = mapped.address() - mapped.address() % PageSize.BYTES;
    try (var arena = Arena.ofConfined()) {
      var flags = arena.allocate(1);
      return !MINCORE.succeeds(MemorySegment.ofAddress(page), PageSize.BYTES, flags)
          || (flags.get(ValueLayout.JAVA_BYTE, 0) & 1) != 0;
    }
  }

  /** Returns the bytes of the mapping that are in memory, or 0 if the OS does not report them. */
  public static long residentBytes(MemorySegment mapped) {
    long start = mapped.address();
    long end = start + mapped.byteSize();
    long resident = 0;
    try (var arena = Arena.ofConfined()) {
      var flags = arena.allocate(PAGES_PER_CALL);
      for (long page = start - start % PageSize.BYTES; page < end; ) {
        long pages = Math.min(PAGES_PER_CALL, Math.ceilDiv(end - page, PageSize.BYTES));
        if (!MINCORE.succeeds(MemorySegment.ofAddress(page), pages * PageSize.BYTES, flags)) {
          return 0;
        }
        for (long i = 0; i < pages; i++, page += PageSize.BYTES) {
          if ((flags.get(ValueLayout.JAVA_BYTE, i) & 1) != 0) {
            resident += Math.min(end, page + PageSize.BYTES) - Math.max(start, page);
          }
        }
      }
      return resident;
    } finally {
      Reference.reachabilityFence(mapped);
    }
  }
}
