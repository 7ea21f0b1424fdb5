package io.sampo.storage.memory;

import java.lang.foreign.MemorySegment;

/**
 * A part of a mapped file, and its claim to the page cache.
 *
 * @param memory a slice of {@code file}
 * @param level the lowest level that includes it
 */
public record MappedPart(MemorySegment file, MemorySegment memory, CacheLevel level, Mode mode) {
  /** Creates a part that is a whole file. */
  public MappedPart(MemorySegment file, CacheLevel level, Mode mode) {
    this(file, file, level, mode);
  }

  /** Returns the pages that hold it. */
  public MemorySegment pages() {
    return MappedFilePrefetcher.aligned(file, memory);
  }

  /** When a part is loaded. */
  public enum Mode {
    /** Always, and it is locked in memory. */
    PINNED,
    /** Always. */
    CACHED,
    /** If it fits. */
    AUTO,
    /** If it fits, and its segment is searched often. Until then it is cold. */
    ON_DEMAND,
    /** Never. If it fits, a page fault also reads the pages around it. */
    READ_AHEAD,
    /** Never, and a page fault reads one page. */
    COLD,
    /** By its owner, so it only takes room. */
    COUNTED
  }

  /** Returns true if it is left out of the page cache at this level, and would not be otherwise. */
  public boolean isDroppedAt(CacheLevel planned) {
    return !planned.includes(level)
        && switch (mode) {
          case AUTO, ON_DEMAND, READ_AHEAD, COUNTED -> true;
          case PINNED, CACHED, COLD -> false;
        };
  }
}
