package io.sampo.storage.keyvalue;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.system.Preallocation;
import java.nio.file.Path;
import java.util.function.LongUnaryOperator;

/**
 * The disk space of a {@link LevelDbStore}.
 *
 * @param claim frees ballast for a number of bytes if necessary, and returns the free bytes
 * @param reserveBytes the free space that writes must leave
 */
record StoreSpace(Path folder, LongUnaryOperator claim, long reserveBytes) {
  /**
   * The native library needs this many times the reserve, which makes 256 MiB on most disks. A full
   * disk would crash its opening, and others write between the check and the opening's end.
   */
  static final int NATIVE_RESERVE_FACTOR = 128;

  /** LevelDB may write a table of this size at any time. A small disk frees less ballast for it. */
  private static final long TABLE_BYTES = 4L << 20;

  /** An opening needs only a part of the reserve, so that a store that rejects writes opens. */
  private static final int OPEN_RESERVE_DIVISOR = 4;

  static StoreSpace of(Path folder) {
    var budget = DiskBudget.of(folder);
    var use = DiskBudget.Use.METADATA;
    long tableBytes = Math.min(TABLE_BYTES, budget.floorBytes(DiskBudget.Use.LOG));
    return new StoreSpace(
        folder,
        bytes -> budget.claim(use, Math.max(bytes, tableBytes)) + budget.floorBytes(use),
        budget.floorBytes(use));
  }

  boolean hasRoom(long bytes) {
    return claim.applyAsLong(bytes) - bytes >= reserveBytes;
  }

  boolean allowsNative(long bytes) {
    return claim.applyAsLong(0) - bytes >= NATIVE_RESERVE_FACTOR * reserveBytes;
  }

  /**
   * An opening may rewrite all entries, from the log and from the tables. The space for that is
   * also tried out, because the free space does not show the quota of a user.
   */
  boolean allowsNativeOpening(long entryBytes) {
    return allowsNative(entryBytes) && Preallocation.fits(folder, 2 * entryBytes + TABLE_BYTES);
  }

  void requireForWrite(long bytes) {
    require(bytes, reserveBytes);
  }

  void requireForOpening(long bytes) {
    require(bytes, reserveBytes / OPEN_RESERVE_DIVISOR);
  }

  private void require(long bytes, long leftBytes) {
    long free = claim.applyAsLong(bytes);
    if (free - bytes < leftBytes) {
      throw new StorageException(new StorageFailure.DiskFull(folder, free));
    }
  }
}
