package io.sampo.storage.filter;

import io.sampo.storage.shard.Deadline;
import org.roaringbitmap.RoaringBitmap;

/**
 * Enforces a request's timeout and memory reservation while its filter is compiled. Each condition
 * may produce a bitmap over all rows, and a filter may have a million conditions. Not thread-safe.
 */
final class FilterCompileBudget {
  /** Heap that a compiled filter may use before it reserves from the node's memory budget. */
  private static final long UNTRACKED_BYTES = 1 << 20;

  private static final long STEP_BYTES = 1 << 20;

  /** Heap size of a compiled condition, excluding its bitmap. */
  private static final long CONDITION_BYTES = 256;

  private final Deadline deadline;
  private long usedBytes;
  private long reservedBytes;

  FilterCompileBudget(Deadline deadline) {
    this.deadline = deadline;
  }

  Deadline deadline() {
    return deadline;
  }

  /** Charges one compiled condition to the request's memory, and checks its deadline. */
  void addCondition() {
    deadline.check();
    add(CONDITION_BYTES);
  }

  /** Charges a row bitmap to the request's memory reservation during filter compilation. */
  void addBitmap(RoaringBitmap bitmap) {
    add(bitmap.getLongSizeInBytes());
  }

  /**
   * Releases the memory reserved for compiling a filter. Called once the filter has been reduced to
   * a single bitmap.
   */
  void release() {
    if (reservedBytes > 0) {
      deadline.memory().shrink(reservedBytes);
    }
    reservedBytes = 0;
    usedBytes = 0;
  }

  private void add(long bytes) {
    usedBytes += bytes;
    long missing = usedBytes - UNTRACKED_BYTES - reservedBytes;
    if (missing > 0) {
      long step = Math.max(missing, STEP_BYTES);
      deadline.memory().grow(step);
      reservedBytes += step;
    }
  }
}
