package io.sampo.storage.index.field;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Heap accounting for one index. The index allocates its arrays through this class, which reserves
 * the bytes first and throws {@link RejectedException} if they do not fit; the index must then be
 * discarded. Not thread-safe.
 */
final class IndexHeapAccounting {
  private static final int ARRAY_HEADER_BYTES = 16;

  /** Size of a compressed object pointer, which the JVM uses for heaps below 32 GB. */
  private static final int REFERENCE_BYTES = 4;

  private static final int MAX_ARRAY_LENGTH = Integer.MAX_VALUE - 8;

  private final Reservation reservation;
  private final long maxBytes;
  private long usedBytes;
  private long reservedBytes;

  /** Bytes that the caller has already reserved for this index. */
  private final long prepaidBytes;

  IndexHeapAccounting(Reservation reservation, long maxBytes) {
    this(reservation, maxBytes, 0);
  }

  IndexHeapAccounting(Reservation reservation, long maxBytes, long prepaidBytes) {
    this.prepaidBytes = prepaidBytes;
    this.reservation = reservation;
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the heap bytes that the index uses, plus the size of any allocation that was denied.
   */
  long usedBytes() {
    return usedBytes;
  }

  /**
   * Adds bytes to the index's heap usage. Memory is reserved in larger steps, so that most calls
   * avoid the memory budget's lock.
   */
  void grow(long bytes) {
    usedBytes += bytes;
    if (usedBytes <= prepaidBytes + reservedBytes) {
      return;
    }
    if (usedBytes > maxBytes) {
      throw tooLarge("the values of one point take more than %d MiB".formatted(maxBytes >> 20));
    }
    long more = usedBytes - prepaidBytes - reservedBytes + slack();
    reservation.grow(more);
    reservedBytes += more;
  }

  void shrink(long bytes) {
    usedBytes -= bytes;
    long spare = reservedBytes - usedBytes - slack();
    if (spare > slack()) {
      reservation.shrink(spare);
      reservedBytes -= spare;
    }
  }

  private long slack() {
    return Math.min(usedBytes / 16, 256 << 10);
  }

  /** Returns all reserved memory to the budget. Idempotent. */
  void release() {
    reservation.shrink(reservedBytes);
    reservedBytes = 0;
  }

  /** Returns the grown capacity for an array that must hold {@code needed} elements. */
  static int capacity(int length, long needed) {
    if (needed > MAX_ARRAY_LENGTH) {
      throw tooLarge("the index of one segment is full; lower the optimizers' max_segment_size");
    }
    return Math.clamp(length + (length >> 1) + 1L, (int) needed, MAX_ARRAY_LENGTH);
  }

  private static RejectedException tooLarge(String reason) {
    return new RejectedException(new Rejection.TooLarge(reason));
  }

  int[] ints(int length) {
    grow(size(length, Integer.BYTES));
    return new int[length];
  }

  long[] longs(int length) {
    grow(size(length, Long.BYTES));
    return new long[length];
  }

  void free(int[] array) {
    shrink(size(array.length, Integer.BYTES));
  }

  void free(long[] array) {
    shrink(size(array.length, Long.BYTES));
  }

  byte[] resize(byte[] array, int length) {
    grow(length);
    var resized = Arrays.copyOf(array, length);
    shrink(array.length);
    return resized;
  }

  int[] resize(int[] array, int length) {
    grow((long) length * Integer.BYTES);
    var resized = Arrays.copyOf(array, length);
    shrink((long) array.length * Integer.BYTES);
    return resized;
  }

  long[] resize(long[] array, int length) {
    grow((long) length * Long.BYTES);
    var resized = Arrays.copyOf(array, length);
    shrink((long) array.length * Long.BYTES);
    return resized;
  }

  <T extends @Nullable Object> T[] resize(T[] array, int length) {
    grow((long) length * REFERENCE_BYTES);
    var resized = Arrays.copyOf(array, length);
    shrink((long) array.length * REFERENCE_BYTES);
    return resized;
  }

  private static long size(int length, int elementBytes) {
    return ARRAY_HEADER_BYTES + (long) length * elementBytes;
  }
}
