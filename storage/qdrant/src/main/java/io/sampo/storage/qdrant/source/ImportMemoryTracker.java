package io.sampo.storage.qdrant.source;

import io.sampo.storage.memory.AllocationTracker;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.Reservation;

/** Tracks the heap reserved for reading Qdrant's files, and releases it on close. Thread-safe. */
public final class ImportMemoryTracker implements AutoCloseable {
  /**
   * Maximum heap for decoding one value. It allows values of twice Qdrant's default request size
   * limit.
   */
  private static final long MAX_VALUE_BYTES = 256L << 20;

  private final Reservation memory;
  private final AllocationTracker allocations;
  private volatile long largestValueBytes;

  public ImportMemoryTracker(Reservation memory) {
    this.memory = ChildMemoryReservation.within(memory);
    this.allocations = new AllocationTracker(this.memory);
  }

  /** Reserves bytes that stay in use until the reader closes. */
  public synchronized void retain(long bytes) {
    allocations.charge(bytes);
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
  public void close() {
    memory.close();
  }
}
