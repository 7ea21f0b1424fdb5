package io.sampo.storage.index.field;

import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Longs;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * Posting lists in a mapped file.
 *
 * @param lists per term with several rows: their count, and then either the rows or, if they are
 *     many, the length and the bytes of a bitmap
 * @param entries per term: the offset of its list, or the bitwise complement of its only row
 */
record MappedPostingLists(MemorySegment lists, Longs entries) implements PostingListReader {
  static MappedPostingLists open(IndexFileSectionReader in) {
    return new MappedPostingLists(in.next(), in.nextLongs());
  }

  static void write(
      List<Part<PostingListReader>> parts, TermDictionaryMerger merge, IndexFileSectionWriter out) {
    var entries = out.scratch((long) merge.size() * Long.BYTES);
    for (int id = 0; id < merge.size(); id++) {
      var rows = new RoaringBitmap();
      merge.forEachSource(
          id,
          (part, term) ->
              RowBitmap.addShifted(
                  rows, parts.get(part).data().rows(term), parts.get(part).base()));
      entries.setAtIndex(LONG, id, writeList(rows, out));
    }
    out.endSection();
    out.putSection(entries);
  }

  /**
   * Writes a posting list and returns its offset. A single row is returned inline as {@code ~row}.
   */
  private static long writeList(RoaringBitmap rows, IndexFileSectionWriter out) {
    int count = rows.getCardinality();
    if (count == 1) {
      return ~rows.first();
    }
    long offset = out.position();
    out.putInt(count);
    if (count <= MAX_ARRAY_ROWS) {
      rows.forEach((int row) -> out.putInt(row));
    } else {
      byte[] bitmap = RowBitmap.encode(rows);
      out.putInt(bitmap.length);
      out.putBytes(bitmap);
    }
    return offset;
  }

  @Override
  public int count(int term) {
    long entry = entries.get(term);
    return entry < 0 ? 1 : size(entry);
  }

  @Override
  public int count(int term, Subset among) {
    long entry = entries.get(term);
    if (entry < 0) {
      return among.count((int) ~entry);
    }
    if (size(entry) > MAX_ARRAY_ROWS) {
      return RoaringBitmap.andCardinality(bitmap(entry), among.bitmap());
    }
    int count = 0;
    for (int row : array(entry)) {
      count += among.count(row);
    }
    return count;
  }

  @Override
  public void addTo(RowSet set, int term) {
    long entry = entries.get(term);
    if (entry < 0) {
      set.add((int) ~entry);
    } else if (size(entry) > MAX_ARRAY_ROWS) {
      set.add(bitmap(entry));
    } else {
      int[] rows = array(entry);
      set.add(rows, 0, rows.length);
    }
  }

  @Override
  public RoaringBitmap rows(int term) {
    long entry = entries.get(term);
    if (entry < 0) {
      return RoaringBitmap.bitmapOf((int) ~entry);
    }
    return size(entry) > MAX_ARRAY_ROWS ? bitmap(entry) : RoaringBitmap.bitmapOf(array(entry));
  }

  private int size(long offset) {
    return lists.get(INT, offset);
  }

  private int[] array(long offset) {
    var rows = new int[size(offset)];
    MemorySegment.copy(lists, INT, offset + Integer.BYTES, rows, 0, rows.length);
    return rows;
  }

  private RoaringBitmap bitmap(long offset) {
    int lengthBytes = lists.get(INT, offset + Integer.BYTES);
    return RowBitmap.decode(lists.asSlice(offset + 2 * Integer.BYTES, lengthBytes));
  }
}
