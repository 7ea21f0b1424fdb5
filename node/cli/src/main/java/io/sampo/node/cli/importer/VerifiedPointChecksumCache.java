package io.sampo.node.cli.importer;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Caches checksums of the source points that are known to match the target, so that later passes
 * need not read them from the target again. The cache is direct-mapped. An eviction is harmless:
 * the point is simply compared again. Thread-safe.
 */
final class VerifiedPointChecksumCache {
  /** The maximum capacity of the checksum table, which then takes 32 MiB. */
  private static final int MAX_SLOTS = 1 << 22;

  private static final int MIN_SLOTS = 1 << 10;
  private static final int SLOTS_PER_POINT = 32;

  /**
   * A point's cache slot and the checksum of its content. The slot stays the same when the content
   * changes.
   */
  record Entry(int slot, long checksum) {}

  private final AtomicLongArray checksums;

  VerifiedPointChecksumCache(long expectedPoints) {
    checksums =
        new AtomicLongArray(Math.clamp(expectedPoints * SLOTS_PER_POINT, MIN_SLOTS, MAX_SLOTS));
  }

  /**
   * Computes a point's cache slot and checksum. {@code scope} identifies the point's collection and
   * shard key.
   */
  Entry entry(String scope, RawJsonPoint point) {
    var key = PointJsonCodec.utf8(point.id() + " " + scope);
    // Set the lowest bit so that a checksum is never 0, which marks an empty slot.
    return new Entry(
        Math.floorMod(checksum(key), checksums.length()),
        checksum(key, point.vector(), point.payload()) | 1);
  }

  boolean contains(Entry entry) {
    return checksums.get(entry.slot()) == entry.checksum();
  }

  void add(Entry entry) {
    checksums.set(entry.slot(), entry.checksum());
  }

  /** Clears the point's cache slot, regardless of which checksum it holds. */
  void invalidate(Entry entry) {
    checksums.set(entry.slot(), 0);
  }

  /**
   * Computes a 64-bit checksum by concatenating two 32-bit CRCs with different polynomials. Both
   * CRCs are hardware-accelerated.
   */
  private static long checksum(byte[]... parts) {
    var high = new CRC32();
    var low = new CRC32C();
    for (var part : parts) {
      high.update(part);
      low.update(part);
    }
    return high.getValue() << 32 | low.getValue();
  }
}
