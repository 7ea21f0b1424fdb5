package io.sampo.storage.qdrant.source;

import io.sampo.storage.model.Reservation;

/** The heap that a reader has reserved, which is released when it closes. Thread-safe. */
public final class HeapAccount implements AutoCloseable {
  /** The most heap for decoding one value; enough for twice Qdrant's default request limit. */
  private static final long MAX_VALUE_BYTES = 256L << 20;

  /** Reservations grow in steps, because each takes the lock of the memory budget. */
  private static final long STEP_BYTES = 64 << 10;

  private final Reservation memory;
  private long usedBytes;
  private long reservedBytes;
  private volatile long largestValueBytes;

  public HeapAccount(Reservation memory) {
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

  /** Reserves bytes to decode one value of a file. Successive values share the reservation. */
  public void borrow(String path, long bytes) {
    if (bytes > MAX_VALUE_BYTES) {
      throw UnreadableException.damaged(path, "a value is too large");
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
