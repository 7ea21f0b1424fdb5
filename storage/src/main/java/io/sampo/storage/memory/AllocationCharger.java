package io.sampo.storage.memory;

import io.sampo.storage.model.Reservation;

/**
 * Charges many small allocations to a reservation, which it grows in steps so that a charge usually
 * costs one subtraction. Not thread-safe.
 */
public final class AllocationCharger {
  private static final long STEP_BYTES = 32 << 10;

  private final Reservation reservation;
  private long creditBytes;
  private long chargedBytes;

  public AllocationCharger(Reservation reservation) {
    this(reservation, 0);
  }

  /** Creates a charger for a reservation that already covers the first {@code prepaidBytes}. */
  public AllocationCharger(Reservation reservation, long prepaidBytes) {
    this.reservation = reservation;
    this.creditBytes = prepaidBytes;
  }

  /** Returns the bytes of allocations counted so far, minus those reported as freed. */
  public long chargedBytes() {
    return chargedBytes;
  }

  /** Refunds the bytes of objects that have become garbage, for reuse by later charges. */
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
