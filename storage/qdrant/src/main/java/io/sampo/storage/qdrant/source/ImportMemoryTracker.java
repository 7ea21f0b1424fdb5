package io.sampo.storage.qdrant.source;

import io.sampo.storage.model.Reservation;

/** Tracks the heap reserved for reading Qdrant's files, and releases it on close. Thread-safe. */
public final class ImportMemoryTracker implements AutoCloseable {
  /**
   * Maximum heap for decoding one value. It allows values of twice Qdrant's default request size
   * limit.
   */
  private static final long MAX_VALUE_BYTES = 256L << 20;

  /**
   * The increment in which memory is reserved. Reserving in batches avoids taking the memory
   * budget's lock for every allocation.
   */
  private static final long STEP_BYTES = 64 << 10;

  private final Reservation memory;
  private long usedBytes;
  private long reservedBytes;
  private volatile long largestValueBytes;

  public ImportMemoryTracker(Reservation memory) {
    this.memory = memory;
  }

  /** Reserves bytes that stay in use until the reader closes. */
  public synchronized void retain(long bytes) {
    if (usedBytes + bytes > reservedBytes) {
      memory.grow(bytes + STEP_BYTES);
      reservedBytes += bytes + STEP_BYTES;
    }
    usedBytes += bytes;
  }

  /**
   * Reserves temporary memory for decoding one value. The next value reuses that memory, so only
   * the largest request stays reserved.
   */
  public void borrow(String path, long bytes) {
    if (bytes > MAX_VALUE_BYTES) {
      throw UnreadableQdrantDataException.damaged(path, "a value is too large");
    }
    if (bytes > largestValueBytes) {
      synchronized (this) {
        retain(Math.max(0, bytes - largestValueBytes));
        largestValueBytes = Math.max(largestValueBytes, bytes);
      }
    }
  }

  @Override
  public synchronized void close() {
    memory.shrink(reservedBytes);
    reservedBytes = 0;
  }
}
