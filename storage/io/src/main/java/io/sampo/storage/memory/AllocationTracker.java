package io.sampo.storage.memory;

import io.sampo.storage.model.Reservation;

/**
 * Counts many small allocations against a memory reservation. It reserves in large steps, so that
 * counting an allocation usually costs one subtraction. Not thread-safe.
 */
public final class AllocationTracker {
  private static final long STEP_BYTES = 32 << 10;

  private final Reservation reservation;
  private long creditBytes;
  private long chargedBytes;

  public AllocationTracker(Reservation reservation) {
    this(reservation, 0);
  }

  /** Creates a tracker. The first {@code prepaidBytes} of allocations are already reserved. */
  public AllocationTracker(Reservation reservation, long prepaidBytes) {
    this.reservation = reservation;
    this.creditBytes = prepaidBytes;
  }

  /** Returns the bytes of allocations counted so far, minus those reported as freed. */
  public long chargedBytes() {
    return chargedBytes;
  }

  /**
   * Reports that objects of this total size have become garbage. The bytes stay reserved for later
   * allocations.
   */
  public void refund(long bytes) {
    creditBytes += bytes;
    chargedBytes -= bytes;
  }

  /** Accounts for bytes that are about to be allocated. Fails like {@link Reservation#grow}. */
  public void charge(long bytes) {
    if (bytes > creditBytes) {
      long step = Math.max(bytes - creditBytes, STEP_BYTES);
      reservation.grow(step);
      creditBytes += step;
    }
    creditBytes -= bytes;
    chargedBytes += bytes;
  }
}
