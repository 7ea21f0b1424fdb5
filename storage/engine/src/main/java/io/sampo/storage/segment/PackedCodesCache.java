package io.sampo.storage.segment;

import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.PackedCodes;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.scoring.SearchCostModel;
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
  static final int MAX_IDLE_LOOKUPS = 8_192;

  /** The heap of an entry without codes. */
  private static final long ENTRY_BYTES = 128;

  /** The time that a search spends on packing grows to its own cost over this many recurrences. */
  private static final int RAMP_LOOKUPS = 40;

  /** Tells most sets of rows apart without holding them. */
  private record Key(BinaryQuantizedVectorTable table, int count, int first, int middle, int last) {
    static Key of(BinaryQuantizedVectorTable table, RoaringBitmap rows) {
      int count = rows.getCardinality();
      return new Key(table, count, rows.first(), rows.select(count / 2), rows.last());
    }
  }

  private record Packed(RoaringBitmap rows, PackedCodes codes) {}

  /** A search's entry, and the time that it may spend on packing. */
  private record Turn(Packed packed, long nanos) {}

  private static final class Entry {
    long lastLookup;
    int recurrences;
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
    var key = Key.of(table, rows);
    var turn = lookUp(key, rows, searchNanos);
    if (turn == null) {
      return null;
    }
    if (!turn.packed.rows.equals(rows)) {
      remove(key);
      return null;
    }
    long count = Math.ceilDiv(turn.nanos, SearchCostModel.packedRow(table.space().size()));
    return turn.packed.codes.copy(count) ? turn.packed.codes : null;
  }

  private synchronized @Nullable Turn lookUp(Key key, RoaringBitmap rows, long searchNanos) {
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
    long nanos = searchNanos / RAMP_LOOKUPS * entry.recurrences;
    entry.recurrences = Math.min(RAMP_LOOKUPS, entry.recurrences + 1);
    entry.earnedNanos += nanos;
    long bytes = PackedCodes.bytes(key.table, key.count);
    if (entry.packed == null
        && entry.earnedNanos >= SearchCostModel.allocation(bytes)
        && reserve(entry, bytes + rows.getLongSizeInBytes())) {
      entry.packed = new Packed(rows.clone(), new PackedCodes(key.table, rows.toArray()));
    }
    return entry.packed == null ? null : new Turn(entry.packed, nanos);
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
