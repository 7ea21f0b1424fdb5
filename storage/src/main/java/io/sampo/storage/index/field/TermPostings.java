package io.sampo.storage.index.field;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the postings of some query terms, valid for all rows completed before it was taken.
 * A document is a row, or an array element in a nested index. Thread-safe.
 */
public final class TermPostings {
  private final int[][] pairs;
  private final int[] counts;
  private final int[] lengths;

  /** The row of each document, or {@code null} if documents are rows. */
  private final int @Nullable [] rows;

  private final int rowCount;

  TermPostings(int[][] pairs, int[] counts, int[] lengths, @Nullable NestedElementRowMap elements) {
    this.pairs = pairs;
    this.counts = counts;
    this.lengths = lengths;
    rows = elements == null ? null : elements.rows();
    rowCount = elements == null ? 0 : elements.count();
  }

  /** Receives each document that contains at least one query term. */
  public interface Visitor {
    /** Visits one document; {@code times} holds each query term's frequency in it. */
    void visit(int document, int[] times);
  }

  /** Returns the number of query terms, including unknown ones. */
  public int words() {
    return counts.length;
  }

  /** Returns the number of documents before {@code row}. Documents are numbered from 0. */
  public int documents(int row) {
    return rows == null ? row : NestedElementRowMap.below(row, rows, rowCount);
  }

  /** Returns a document's row. The mapping is monotonic. */
  public int row(int document) {
    return rows == null ? document : rows[document];
  }

  /** Returns a document's length in tokens, truncated to its 13 most significant bits. */
  public int length(int document) {
    int length = document < lengths.length ? lengths[document] : 0;
    int spare = Integer.SIZE - Integer.numberOfLeadingZeros(length) - 13;
    return spare <= 0 ? length : length >> spare << spare;
  }

  /** Visits, in ascending order, the documents below the bound that contain any query term. */
  public void forEach(int bound, Visitor visitor) {
    var next = new int[counts.length];
    var times = new int[counts.length];
    while (true) {
      int document = bound;
      for (int term = 0; term < next.length; term++) {
        if (next[term] < counts[term]) {
          document = Math.min(document, pairs[term][2 * next[term]]);
        }
      }
      if (document == bound) {
        return;
      }
      for (int term = 0; term < next.length; term++) {
        boolean has = next[term] < counts[term] && pairs[term][2 * next[term]] == document;
        times[term] = has ? pairs[term][2 * next[term]++ + 1] : 0;
      }
      visitor.visit(document, times);
    }
  }
}
