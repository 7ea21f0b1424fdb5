package io.sampo.storage.memory;

import io.sampo.storage.system.LibcFunction;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Controls the page cache residency of fully mapped files where the OS allows. Thread-safe. */
public final class PageCacheControl {
  private static final Logger LOG = LoggerFactory.getLogger(PageCacheControl.class);

  /** Bytes preloaded between cancellation checks, about 10 ms on a fast disk. */
  private static final long PART = 32L << 20;

  /** The {@code madvise} code of Linux that ends the use of huge pages. */
  private static final int NO_HUGE_PAGES = 15;

  /** The {@code madvise} code of Linux that marks pages as unused. */
  private static final int COLD = 20;

  private static final AtomicBoolean WARNED = new AtomicBoolean();

  private PageCacheControl() {}

  /** Unlocks a mapped file from RAM and disables read-ahead, so its pages load on demand. */
  public static void cool(MemorySegment mapped) {
    if (mapped.byteSize() > 0) {
      MemorySyscalls.unlock(mapped);
      MemorySyscalls.advise(mapped, MemorySyscalls.RANDOM);
      if (LibcFunction.IS_LINUX) { // with huge pages, each page fault would read 2 MiB
        MemorySyscalls.advise(mapped, NO_HUGE_PAGES);
      }
    }
  }

  /** Makes the pages the first that the kernel evicts when it needs memory. */
  static void evictFirst(MemorySegment mapped) {
    if (LibcFunction.IS_LINUX) {
      MemorySyscalls.advise(mapped, COLD);
    }
  }

  /** Unlocks a mapped file from RAM and restores the OS's default read-ahead. */
  public static void reset(MemorySegment mapped) {
    if (mapped.byteSize() > 0) {
      MemorySyscalls.unlock(mapped);
      MemorySyscalls.advise(mapped, MemorySyscalls.NORMAL);
    }
  }

  /**
   * Lets go of the file behind a whole mapping, which then reads as zeros. Unlike unmapping, that
   * is safe while a library may still use its raw address. Does nothing except on Linux.
   */
  public static void disconnect(MemorySegment mapped) {
    MemorySyscalls.replaceWithZeros(mapped);
  }

  /** Preloads the mapping into the page cache, polling {@code cancelled} periodically. */
  public static void warm(MemorySegment mapped, BooleanSupplier cancelled) {
    for (long at = 0; at < mapped.byteSize() && !cancelled.getAsBoolean(); at += PART) {
      var part = mapped.asSlice(at, Math.min(PART, mapped.byteSize() - at));
      if (part.byteSize() >= HugePageAllocator.SIZE) {
        HugePageAllocator.fetch(part);
      }
      MappedFilePrefetcher.load(part);
    }
  }

  /** Preloads and locks the mapping in memory. Warns once if the OS denies the lock. */
  public static void pin(MemorySegment mapped, BooleanSupplier cancelled) {
    warm(mapped, cancelled);
    if (mapped.byteSize() > 0
        && !cancelled.getAsBoolean()
        && !MemorySyscalls.lock(mapped)
        && WARNED.compareAndSet(false, true)) {
      LOG.warn(
          "Cannot lock {} MB in RAM for `memory: pinned`. The data"
              + " is preloaded but may be evicted. Raise the limit of locked memory (ulimit -l)",
          (mapped.byteSize() + (1 << 20) - 1) >> 20);
    }
  }
}
