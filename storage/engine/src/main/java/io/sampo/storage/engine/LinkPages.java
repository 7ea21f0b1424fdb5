package io.sampo.storage.engine;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.index.graph.BorrowedLinks;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.segment.Segment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;

/// The encoding of lent links, which is part of the peer protocol. A page is a little-endian record
/// for each of its rows, and then the CRC-32C of those records.
///
/// | bytes | content |
/// |---|---|
/// | 16 | the high and low half of the point's id |
/// | 1 | 1 if the id is a UUID, otherwise 0 |
/// | 4 | the CRC-32C of the stored vector, or 0 if the row has none |
/// | 4 per slot | the rows that it links to, or -1 |
final class LinkPages {
  /** A page fits in one frame between peers. */
  private static final int MAX_BYTES = 512 << 10;

  private static final int KEY_BYTES = 2 * Long.BYTES + 1 + Integer.BYTES;

  private LinkPages() {}

  /** Returns the row after the last one of the page that begins at {@code first}. */
  static int end(GraphSettings settings, int first, int rows) {
    return first + Math.min(rows - first, MAX_BYTES / recordBytes(settings));
  }

  /** Encodes a page of a sealed segment's graph. */
  static byte[] write(Segment segment, int slot, GraphIndex graph, int first) {
    int end = end(graph.settings(), first, segment.rowCount());
    BorrowedLinks.verify(graph, first, end);
    segment.readVectorsAhead(slot, first, end - first);
    var page = new byte[pageBytes(graph.settings(), end - first)];
    var out = ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN);
    var rows = segment.rows();
    for (int row = first; row < end; row++) {
      out.putLong(rows.high(row)).putLong(rows.low(row)).put((byte) (rows.isUuid(row) ? 1 : 0));
      out.putInt(rows.hasVector(row, slot) ? checksum(segment, slot, row) : 0);
      BorrowedLinks.lend(graph, row, out);
    }
    out.putInt(checksum(page));
    return page;
  }

  /** Decodes the pages of one graph, and matches their rows with those of a merge's output. */
  record Reader(
      Segment output, int slot, GraphSettings settings, BorrowedLinks copy, BitSet matched) {
    /**
     * Reads the page of the rows {@code [first, end)}.
     *
     * @throws IllegalArgumentException if it is missing or damaged
     */
    void read(byte[] page, int first, int end) {
      var in = ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN);
      if (page.length != pageBytes(settings, end - first)
          || in.getInt(page.length - Integer.BYTES) != checksum(page)) {
        throw new IllegalArgumentException("the page at row " + first + " is gone or damaged");
      }
      for (int row = first; row < end; row++) {
        int local = output.ids().newest(in.getLong(), in.getLong(), in.get() != 0);
        copy.add(row, match(local, in.getInt()) ? local : -1, in);
      }
    }

    /** The lender may have several rows of one point, of which only one can be matched. */
    private boolean match(int local, int vectorChecksum) {
      if (local < 0
          || matched.get(local)
          || !output.rows().hasVector(local, slot)
          || checksum(output, slot, local) != vectorChecksum) {
        return false;
      }
      matched.set(local);
      return true;
    }
  }

  private static int recordBytes(GraphSettings settings) {
    return KEY_BYTES + BorrowedLinks.rowBytes(settings);
  }

  private static int pageBytes(GraphSettings settings, int rows) {
    return rows * recordBytes(settings) + Integer.BYTES;
  }

  /** Copies the vector, because a checksum of an unreadable mapping would crash the JVM. */
  private static int checksum(Segment segment, int slot, int row) {
    return Crc32c.of(segment.vectors(slot).memory(row).toArray(ValueLayout.JAVA_BYTE));
  }

  private static int checksum(byte[] page) {
    return Crc32c.of(page, 0, page.length - Integer.BYTES);
  }
}
