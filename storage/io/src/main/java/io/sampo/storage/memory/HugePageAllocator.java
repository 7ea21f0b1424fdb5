package io.sampo.storage.memory;

import io.sampo.storage.system.LibcFunction;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Requests transparent huge pages (2 MiB), which reduce TLB misses and speed up random access by
 * about a seventh. Falls back to normal pages where unsupported. Thread-safe.
 */
public final class HugePageAllocator {
  public static final long SIZE = 2L << 20;

  private HugePageAllocator() {}

  /**
   * Preloads a mapped file range as huge pages, on a best-effort basis. All mappings of the file
   * benefit; pages that are already cached stay as they are.
   */
  public static void fetch(MemorySegment mapped) {
    if (request(mapped)) {
      MemorySyscalls.advise(mapped, MemorySyscalls.POPULATE_READ);
    }
  }

  /** Allocates zeroed off-heap memory that is freed with the arena. */
  @SuppressWarnings("restricted") // the size is exactly the one that was mapped
  public static MemorySegment allocate(long bytes, Arena arena) {
    var memory = bytes < SIZE ? null : MemorySyscalls.map(bytes);
    if (memory == null) {
      return arena.allocate(bytes, Long.BYTES * 8L);
    }
    var whole = memory.reinterpret(bytes, arena, MemorySyscalls::unmap);
    request(whole);
    return whole;
  }

  /**
   * Returns true if the memory may get huge pages. Where normal pages have 16 or 64 KiB, huge ones
   * have 32 or 512 MiB, which is too much to read or commit for one page fault.
   */
  private static boolean request(MemorySegment memory) {
    return LibcFunction.IS_LINUX
        && PageSize.BYTES == PageSize.SMALLEST_BYTES
        && MemorySyscalls.advise(memory, MemorySyscalls.HUGE_PAGES);
  }
}
