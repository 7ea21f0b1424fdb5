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
    if (LibcFunction.IS_LINUX && MemorySyscalls.advise(mapped, MemorySyscalls.HUGE_PAGES)) {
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
    MemorySyscalls.advise(whole, MemorySyscalls.HUGE_PAGES);
    return whole;
  }
}
