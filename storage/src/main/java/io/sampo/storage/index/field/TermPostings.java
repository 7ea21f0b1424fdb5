package io.sampo.storage.index.field;

import io.sampo.storage.index.column.Ints;
import java.util.Arrays;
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

  /** Returns the number of documents before {@code row}. Documents are numbered from 0. */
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
    var next = new int[pairs.length];
    var documents = new int[pairs.length];
    var times = new int[pairs.length];
    Arrays.setAll(documents, term -> documentAt(term, 0));
    while (true) {
      int document = bound;
      for (int candidate : documents) {
        document = Math.min(document, candidate);
      }
      if (document == bound) {
        return;
      }
      for (int term = 0; term < pairs.length; term++) {
        times[term] = 0;
        if (documents[term] == document) {
          times[term] = pairs[term].get(next[term] + 1);
          next[term] += 2;
          documents[term] = documentAt(term, next[term]);
        }
      }
      visitor.visit(document, times);
    }
  }

  private int documentAt(int term, int at) {
    return at < pairs[term].size() ? pairs[term].get(at) : Integer.MAX_VALUE;
  }
}
