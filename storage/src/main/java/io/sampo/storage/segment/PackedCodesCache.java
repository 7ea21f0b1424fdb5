package io.sampo.storage.segment;

import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.PackedCodes;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Holds {@link PackedCodes} for the sets of rows that a sealed segment's searches are restricted to
 * again and again. An entry belongs to its rows and not to a filter: every search evaluates its own
 * filter, and the code of a row never changes, so no write can make an entry stale. Thread-safe.
 */
public final class PackedCodesCache {
  /** An entry is dropped after this many lookups of others, which also bounds their number. */
  static final int MAX_IDLE_LOOKUPS = 1_024;

  /** The heap of an entry without codes. */
  private static final long ENTRY_BYTES = 128;

  /** A search spends at most one in this many of its nanoseconds on packing. */
  private static final int NANOS_PER_PACKING_NANO = 10;

  /** Tells most sets of rows apart without holding them. */
  private record Key(BinaryQuantizedVectorTable table, int count, int first, int middle, int last) {
    static Key of(BinaryQuantizedVectorTable table, RoaringBitmap rows) {
      int count = rows.getCardinality();
      return new Key(table, count, rows.first(), rows.select(count / 2), rows.last());
    }
  }

  private record Packed(RoaringBitmap rows, PackedCodes codes) {}

  private static final class Entry {
    long lastLookup;
    long earnedNanos;
    long reservedBytes;
    @Nullable Packed packed;
  }

  private final SegmentIo place;

  /** The entries, least recently used first. */
  private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>();

  private long lookups;
  private boolean isClosed;

  PackedCodesCache(SegmentIo place) {
    this.place = place;
  }

  /**
   * Returns the codes of these rows, or {@code null} if they are not all packed. In that case it
   * packs a few more, so that a set of rows that never recurs costs next to nothing.
   *
   * @param rows at least one row of the table
   * @param searchNanos the cost of the search without packed codes
   */
  public @Nullable PackedCodes find(
      BinaryQuantizedVectorTable table, RoaringBitmap rows, long searchNanos) {
    long nanos = searchNanos / NANOS_PER_PACKING_NANO;
    var key = Key.of(table, rows);
    var packed = lookUp(key, rows, nanos);
    if (packed == null) {
      return null;
    }
    if (!packed.rows.equals(rows)) {
      remove(key);
      return null;
    }
    long count = Math.ceilDiv(nanos, SearchCostModel.packedRow(table.space().size()));
    return packed.codes.copy(count) ? packed.codes : null;
  }

  private synchronized @Nullable Packed lookUp(Key key, RoaringBitmap rows, long nanos) {
    lookups++;
    while (!entries.isEmpty()
        && entries.firstEntry().getValue().lastLookup < lookups - MAX_IDLE_LOOKUPS) {
      remove(entries.firstEntry().getKey());
    }
    var entry = entries.get(key);
    if (entry == null) {
      entry = new Entry();
      if (!reserve(entry, ENTRY_BYTES)) {
        return null;
      }
    }
    entries.putLast(key, entry);
    entry.lastLookup = lookups;
    long bytes = PackedCodes.bytes(key.table, key.count);
    if (entry.packed == null
        && entry.earnedNanos >= SearchCostModel.allocation(bytes)
        && reserve(entry, bytes + rows.getLongSizeInBytes())) {
      entry.packed = new Packed(rows.clone(), new PackedCodes(key.table, rows.toArray()));
    }
    entry.earnedNanos += nanos;
    return entry.packed;
  }

  private boolean reserve(Entry entry, long bytes) {
    boolean isGranted = !isClosed && place.mayCache().test(bytes) && place.memory().tryGrow(bytes);
    entry.reservedBytes += isGranted ? bytes : 0;
    return isGranted;
  }

  private synchronized void remove(Key key) {
    var entry = entries.remove(key);
    if (entry != null) {
      place.memory().shrink(entry.reservedBytes);
    }
  }

  /** Returns all memory to the budget, and accepts no more entries. */
  synchronized void close() {
    isClosed = true;
    while (!entries.isEmpty()) {
      remove(entries.firstEntry().getKey());
    }
  }
}
