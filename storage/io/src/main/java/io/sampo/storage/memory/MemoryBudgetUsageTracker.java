package io.sampo.storage.memory;

import io.sampo.storage.memory.MemoryBudget.Use;
import java.util.EnumMap;
import java.util.Map;

/**
 * Tracks how much of the {@link MemoryBudget} requests, writes, builds and indexes each use, and
 * enforces their limits. Not thread-safe.
 */
final class MemoryBudgetUsageTracker {
  /** Maximum size of a small request. The last sixteenth of the budget is reserved for these. */
  static final long SMALL_REQUEST_BYTES = 256 << 10;

  private final long limitBytes;
  private final Map<Use, Long> usedBytes = new EnumMap<>(Use.class);
  private long totalBytes;

  MemoryBudgetUsageTracker(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  long used(Use use) {
    return usedBytes.getOrDefault(use, 0L);
  }

  void add(Use use, long bytes) {
    usedBytes.put(use, used(use) + bytes);
    totalBytes += bytes;
  }

  /** Returns the size that a reservation of {@code heldBytes} could reach on an idle node. */
  long capacity(Use use, long heldBytes) {
    return capacity(use, heldBytes, used(Use.INDEX));
  }

  /** Returns the size that a reservation could reach if indexes held {@code indexBytes}. */
  long capacity(Use use, long heldBytes, long indexBytes) {
    long left = Math.max(0, sharedBytes() - indexBytes);
    return switch (use) {
      case REQUEST -> Math.max(left, SMALL_REQUEST_BYTES);
      case WRITE_BACKLOG -> limitBytes;
      case BUILD -> left / 4 * 3;
      case INDEX -> Math.max(0, limitBytes / 4 * 3 - indexBytes + heldBytes);
    };
  }

  /**
   * Returns true if the budget can grant {@code bytes} more to an owner that holds {@code
   * heldBytes}.
   */
  boolean fits(Use use, long heldBytes, long bytes) {
    if (bytes > capacity(use, heldBytes) - heldBytes) {
      return false;
    }
    return switch (use) {
      case REQUEST ->
          isSmall(heldBytes + bytes)
              ? used(use) + bytes <= limitBytes - sharedBytes() || totalBytes + bytes <= limitBytes
              : totalBytes + bytes <= sharedBytes();
      case BUILD -> used(use) + bytes <= capacity(use, 0) && totalBytes + bytes <= sharedBytes();
      // An empty backlog accepts a write of any size, because the write is on the heap already.
      case WRITE_BACKLOG -> used(use) == 0 || used(use) + bytes <= limitBytes / 4;
      // Indexes never wait for memory, as that could deadlock: the requests that hold it may be
      // waiting for the write that is being indexed.
      case INDEX -> true;
    };
  }

  static boolean isSmall(long requestBytes) {
    return requestBytes <= SMALL_REQUEST_BYTES;
  }

  private long sharedBytes() {
    return limitBytes - limitBytes / 16;
  }
}
