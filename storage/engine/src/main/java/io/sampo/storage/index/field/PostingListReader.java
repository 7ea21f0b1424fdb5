package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.scheduling.WritePool;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.RoaringBitmap;

/** The posting lists of an inverted index: the rows of each term, by term id. */
sealed interface PostingListReader permits PostingLists, MappedPostingLists {
  /**
   * Maximum number of rows in a posting list that is stored as an array. Longer lists use a bitmap,
   * which then takes about the same space or less.
   */
  int MAX_ARRAY_ROWS = 254;

  int count(int term);

  /** Some rows in two forms: to intersect with long lists, and to test the rows of short ones. */
  record Subset(RoaringBitmap bitmap, BitSet bits) {
    static Subset of(RoaringBitmap rows) {
      return new Subset(rows, BitSetUtil.bitsetOf(rows));
    }

    int count(int row) {
      return bits.get(row) ? 1 : 0;
    }
  }

  /** Returns how many of the term's rows are in {@code among}. */
  int count(int term, Subset among);

  void addTo(RowSet set, int term);

  /** Adds the term's rows to the set, but may omit those outside {@code scope}. */
  default void addTo(RowSet set, int term, @Nullable RoaringBitmap scope) {
    if (scope == null || count(term) <= MAX_ARRAY_ROWS) {
      addTo(set, term);
    } else {
      set.add(RoaringBitmap.and(rows(term), scope));
    }
  }

  /** Returns the term's rows in a new bitmap. */
  RoaringBitmap rows(int term);

  /** Checks that every term's posting list is well-formed and has only rows below {@code bound}. */
  default void validate(int terms, int bound) {
    for (int term = 0; term < terms; term++) {
      WritePool.offerTurn();
      var rows = rows(term);
      RowBitmap.of(rows).validate(bound);
      require(rows.getCardinality() == count(term), "a posting list has the wrong size");
    }
  }
}
