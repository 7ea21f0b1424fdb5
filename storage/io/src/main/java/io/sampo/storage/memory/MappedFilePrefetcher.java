package io.sampo.storage.memory;

import io.sampo.storage.system.LibcFunction;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.stream.IntStream;

/** Page-level operations on parts of mapped files. Thread-safe. */
public final class MappedFilePrefetcher {
  /** The bytes per request. Linux may truncate a larger one to its read-ahead window. */
  private static final long WINDOW_BYTES = 128 << 10;

  private static final int SAMPLES = 16;
  private static final int MAX_MISSING_SAMPLES = 2;
  private static final VarHandle BYTE = ValueLayout.JAVA_BYTE.varHandle();

  private MappedFilePrefetcher() {}

  /**
   * Extends a slice of a mapped file so that it starts at a page boundary, as system calls require.
   */
  static MemorySegment aligned(MemorySegment file, MemorySegment part) {
    long offset = part.address() - file.address();
    return file.asSlice(
        offset - offset % PageSize.BYTES, part.byteSize() + offset % PageSize.BYTES);
  }

  /** Starts reading exactly the pages of a slice, without waiting for them. */
  public static void prefetch(MemorySegment file, MemorySegment part) {
    prefetch(file, part.address() - file.address(), part.byteSize());
  }

  /** Starts reading the pages of a range, as far as it is within the file. */
  public static void prefetch(MemorySegment file, long offsetBytes, long lengthBytes) {
    long end = Math.min(file.byteSize(), offsetBytes + lengthBytes);
    for (long at = offsetBytes - offsetBytes % PageSize.BYTES; at < end; at += WINDOW_BYTES) {
      MemorySyscalls.advise(
          file.asSlice(at, Math.min(WINDOW_BYTES, end - at)), MemorySyscalls.WILL_NEED);
    }
  }

  /**
   * Prefetches a range and the two windows after it, if it reaches into a new window. So a reader
   * that goes through a file finds its pages in memory, and one that jumps rarely prefetches.
   */
  public static void readAhead(MemorySegment file, long offsetBytes, long lengthBytes) {
    if (offsetBytes % WINDOW_BYTES + lengthBytes >= WINDOW_BYTES) {
      prefetch(file, offsetBytes, lengthBytes + 2 * WINDOW_BYTES);
    }
  }

  /** Reads a page-aligned range into the page cache and the page table. Blocks. */
  public static void load(MemorySegment part) {
    if (!LibcFunction.IS_LINUX || !MemorySyscalls.advise(part, MemorySyscalls.POPULATE_READ)) {
      MemorySyscalls.advise(part, MemorySyscalls.WILL_NEED);
      for (long at = 0; at < part.byteSize(); at += PageSize.BYTES) {
        var _ = (byte) BYTE.getVolatile(part, at); // a plain read would be optimized away
      }
    }
  }

  /**
   * Returns true if nearly all sampled pages of a non-empty range are in the page cache. Some
   * systems evict unused pages even if memory is free. Causes no disk I/O.
   */
  public static boolean areCached(MemorySegment part) {
    return IntStream.range(0, SAMPLES)
        .mapToObj(i -> part.asSlice(part.byteSize() * (2L * i + 1) / (2 * SAMPLES), 1))
        .filter(page -> !PageCacheResidency.isResident(page))
        .skip(MAX_MISSING_SAMPLES)
        .findAny()
        .isEmpty();
  }
}
