package io.sampo.storage.index.graph;

import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Rows whose vector equals that of a linked row, their original. Copies have no links: thousands of
 * equal vectors would fill every beam and link only to each other. A search walks the originals and
 * then adds their copies. Immutable.
 *
 * @param memory ascending longs, each with an original in its upper half and a copy in its lower
 */
record Copies(MemorySegment memory) {
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /** Bounds the work on different vectors with one hash; further copies are linked as usual. */
  private static final int MAX_COLLISIONS = 8;

  /**
   * Finds the copies within each group.
   *
   * @param isLinked rows that already have links, and so stay originals
   */
  static Copies find(VectorRows rows, List<int[]> groups, IntPredicate isLinked) {
    var found = LongStream.builder();
    for (var group : groups) {
      var byHash = Arrays.stream(group).mapToLong(row -> key(rows, row, isLinked)).toArray();
      Arrays.sort(byHash);
      var originals = new int[MAX_COLLISIONS];
      int count = 0;
      for (int i = 0; i < byHash.length; i++) {
        if (i > 0 && byHash[i] >> Integer.SIZE != byHash[i - 1] >> Integer.SIZE) {
          count = 0;
        }
        int row = (int) byHash[i] & Integer.MAX_VALUE;
        int equal = 0;
        while (equal < count && rows.bytes(originals[equal]).mismatch(rows.bytes(row)) >= 0) {
          equal++;
        }
        if (equal < count && !isLinked.test(row)) {
          found.add((long) originals[equal] << Integer.SIZE | row);
        } else if (count < MAX_COLLISIONS) {
          originals[count++] = row;
        }
      }
    }
    return new Copies(Arena.ofAuto().allocateFrom(LONG, found.build().sorted().toArray()));
  }

  /** Orders rows by the hash of their vector, and linked rows first. */
  private static long key(VectorRows rows, int row, IntPredicate isLinked) {
    var hash = new CRC32C();
    hash.update(rows.bytes(row).toArray(ValueLayout.JAVA_BYTE));
    return hash.getValue() << Integer.SIZE | (isLinked.test(row) ? 0 : 1L << 31) | row;
  }

  int count() {
    return (int) (memory.byteSize() / Long.BYTES);
  }

  /** Whether every row number is valid for a graph of so many rows. */
  boolean areBelow(int rows) {
    return IntStream.range(0, 2 * count())
        .map(i -> memory.getAtIndex(INT, i))
        .allMatch(row -> row >= 0 && row < rows);
  }

  /** Replaces copies by their originals, and keeps the first occurrence of each row. */
  UnaryOperator<int[]> toOriginals(int rowCount) {
    if (count() == 0) {
      return UnaryOperator.identity();
    }
    var originals = IntStream.range(0, rowCount).toArray();
    for (int i = 0; i < count(); i++) {
      long pair = memory.getAtIndex(LONG, i);
      originals[(int) pair] = (int) (pair >> Integer.SIZE);
    }
    return rows -> {
      var seen = new RoaringBitmap();
      return Arrays.stream(rows).map(row -> originals[row]).filter(seen::checkedAdd).toArray();
    };
  }

  /** Returns the scope for a walk: it accepts an original if {@code scope} accepts any copy. */
  Scope ofOriginals(Scope scope, Links links) {
    var accepted = scope.accepted();
    var first = scope.first();
    return new Scope(
        accepted == null ? null : row -> any(row, accepted),
        first == null ? null : Arrays.stream(first).filter(links::hasAny).toArray(),
        scope.skips());
  }

  /**
   * Offers the accepted ones of the found rows and their copies to {@code best}.
   *
   * @param similarity scores each copy; {@code null} if a copy has the score of its original
   * @param offered empty
   */
  void expand(
      Beam found, Scope scope, @Nullable Similarity similarity, RowMarks offered, Beam best) {
    for (int i = 0; i < found.size(); i++) {
      int original = Beam.row(found.get(i));
      float score = Beam.score(found.get(i));
      var _ =
          any(
              original,
              row -> {
                if (scope.has(row) && offered.add(row)) {
                  best.offer(
                      Beam.entry(
                          similarity == null || row == original ? score : similarity.score(row),
                          row));
                }
                return similarity == null && score <= best.floor();
              });
    }
  }

  /** Tests an original and then its copies, until the test holds. */
  private boolean any(int original, IntPredicate test) {
    if (test.test(original)) {
      return true;
    }
    for (int i = firstIndex(original); i < count(); i++) {
      long pair = memory.getAtIndex(LONG, i);
      if (pair >> Integer.SIZE != original) {
        break;
      }
      if (test.test((int) pair)) {
        return true;
      }
    }
    return false;
  }

  private int firstIndex(int original) {
    int low = 0;
    int high = count();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (memory.getAtIndex(LONG, middle) >> Integer.SIZE < original) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
