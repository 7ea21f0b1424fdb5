package io.sampo.storage.memory;

import io.sampo.storage.system.SystemFunction;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Memory in pages of 2 MiB instead of 4 KiB. A processor keeps the places of some thousand pages at
 * hand, and has to look for those of others; what is read here and there takes a seventh less with
 * large ones. Where the system has none, everything works as well. Any thread.
 */
public final class LargePages {
  public static final long SIZE = 2L << 20;

  private LargePages() {}

  /**
   * Reads a mapped part of a file into memory. The pages stay large for all mappings of it; those
   * that were in memory before stay as they were. What cannot be read is left out.
   */
  public static void fetch(MemorySegment mapped) {
    if (SystemFunction.IS_LINUX && SystemCalls.advise(mapped, SystemCalls.HUGE_PAGES)) {
      SystemCalls.advise(mapped, SystemCalls.POPULATE_READ);
    }
  }

  /** Memory to work in, all zeros, until the arena is closed. */
  @SuppressWarnings("restricted") // its size is the one that was asked for
  public static MemorySegment allocate(long bytes, Arena arena) {
    var memory = bytes < SIZE ? null : SystemCalls.map(bytes);
    if (memory == null) {
      return arena.allocate(bytes, Long.BYTES * 8L);
    }
    var whole = memory.reinterpret(bytes, arena, SystemCalls::unmap);
    SystemCalls.advise(whole, SystemCalls.HUGE_PAGES);
    return whole;
  }
}
