package io.sampo.storage.memory;

import com.sun.management.OperatingSystemMXBean;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * Reads a frequently used mapped file into the page cache in small asynchronous steps. Preloading
 * uses only free memory and reads each file only once. Files that do not fit in memory together
 * therefore never evict each other. Thread-safe.
 */
public final class GradualPageCachePreload {
  /**
   * Number of file accesses ({@link #demand} calls) after which preloading starts. Free memory is
   * rechecked at the same interval.
   */
  static final int DEMANDS_PER_CHECK = 256;

  /** The bytes read per step. Linux may truncate a larger request to its read-ahead window. */
  static final long STEP_BYTES = 128 << 10;

  private final MemorySegment file;
  private final LongSupplier freeBytes;
  private long demands;
  private long loadedBytes;
  private boolean hasRoom;

  public GradualPageCachePreload(MemorySegment file) {
    this(
        file,
        () -> ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getFreeMemorySize());
  }

  GradualPageCachePreload(MemorySegment file, LongSupplier freeBytes) {
    this.file = file;
    this.freeBytes = freeBytes;
  }

  /** Records a use of the file. Returns true if this call started to preload another part. */
  public synchronized boolean demand() {
    long missing = file.byteSize() - loadedBytes;
    if (missing > 0 && ++demands % DEMANDS_PER_CHECK == 0) {
      hasRoom = freeBytes.getAsLong() > 2 * missing;
    }
    if (missing == 0 || !hasRoom) {
      return false;
    }
    var step = file.asSlice(loadedBytes, Math.min(STEP_BYTES, missing));
    MappedFilePrefetcher.prefetch(file, step);
    loadedBytes += step.byteSize();
    return true;
  }
}
