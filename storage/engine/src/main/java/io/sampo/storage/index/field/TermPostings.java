package io.sampo.storage.index.field;

import io.sampo.storage.index.column.Ints;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the postings of some query terms, valid for all rows completed before it was taken.
 * A document is a row, or an array element in a nested index. Thread-safe.
 */
public final class TermPostings {
  private final Ints[] pairs;
  private final Ints lengths;

  /** The row of each document, or {@code null} if documents are rows. */
  private final @Nullable NestedElementRowMap elements;

  TermPostings(Ints[] pairs, Ints lengths, @Nullable NestedElementRowMap elements) {
    this.pairs = pairs;
    this.lengths = lengths;
    this.elements = elements;
  }

  /** Receives each document that contains at least one query term. */
  public interface Visitor {
    /** Visits one document; {@code times} holds each query term's frequency in it. */
    void visit(int document, int[] times);
  }

  /** Returns the number of query terms, including unknown ones. */
  public int words() {
    return pairs.length;
  }

  /** Returns the number of BM25 documents (rows, or nested array elements) before {@code row}. */
  public int documents(int row) {
    return elements == null ? row : elements.below(row);
  }

  /** Returns a document's row. The mapping is monotonic. */
  public int row(int document) {
    return elements == null ? document : elements.rows().get(document);
  }

  /** Returns a document's length in tokens, truncated to its 13 most significant bits. */
  public int length(int document) {
    int length = document < lengths.size() ? lengths.get(document) : 0;
    int spare = Integer.SIZE - Integer.numberOfLeadingZeros(length) - 13;
    return spare <= 0 ? length : length >> spare << spare;
  }

  /** Visits, in ascending order, the documents below the bound that contain any query term. */
  public void forEach(int bound, Visitor visitor) {
    var cursors = Stream.of(pairs).map(Cursor::new).toArray(Cursor[]::new);
    var times = new int[pairs.length];
    int next = Stream.of(cursors).mapToInt(cursor -> cursor.document).min().orElse(bound);
    while (next < bound) {
      int document = next;
      next = bound;
      for (int term = 0; term < cursors.length; term++) {
        var cursor = cursors[term];
        times[term] = cursor.document == document ? cursor.take() : 0;
        next = Math.min(next, cursor.document);
      }
      visitor.visit(document, times);
    }
  }

  /** Iterates over one term's (document, frequency) pairs, which it copies in blocks. */
  private static final class Cursor {
    /**
     * Size of a cursor's buffer, in ints. It is small because a query may have thousands of terms,
     * each with its own cursor.
     */
    private static final int BLOCK = 64;

    private final Ints pairs;
    private final int[] block;
    private int position;

    /** The current document, or {@link Integer#MAX_VALUE} at the end. */
    private int document;

    Cursor(Ints pairs) {
      this.pairs = pairs;
      block = new int[Math.min(BLOCK, pairs.size())];
      load();
    }

    /** Returns the term's frequency in the current document, and moves to the next document. */
    int take() {
      int frequency = block[(position & (BLOCK - 1)) + 1];
      position += 2;
      load();
      return frequency;
    }

    private void load() {
      int left = pairs.size() - position;
      int at = position & (BLOCK - 1);
      if (at == 0) {
        pairs.copy(position, block, Math.min(BLOCK, left));
      }
      document = left > 0 ? block[at] : Integer.MAX_VALUE;
    }
  }
}
