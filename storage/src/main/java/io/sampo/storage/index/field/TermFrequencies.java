package io.sampo.storage.index.field;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Term frequencies and document lengths for BM25. Rows must be added in ascending order, and a
 * completed row's data never changes.
 */
final class TermFrequencies {
  private static final int[] NONE = {};

  private final IndexHeapAccounting memory;

  /** Per term, flattened (row, frequency) pairs. */
  private int[][] pairs = new int[16][];

  /** Per term, the number of pairs. */
  private int[] counts = new int[16];

  /** Per row, the number of tokens. */
  private int[] lengths = new int[64];

  TermFrequencies(IndexHeapAccounting memory) {
    this.memory = memory;
  }

  void add(int term, int row) {
    if (term >= counts.length) {
      int capacity = Math.max(term + 1, counts.length * 2);
      pairs = memory.resize(pairs, capacity);
      counts = memory.resize(counts, capacity);
    }
    if (row >= lengths.length) {
      lengths = memory.resize(lengths, Math.max(row + 1, lengths.length * 2));
    }
    lengths[row]++;
    int count = counts[term];
    var list = count == 0 ? memory.ints(2) : pairs[term];
    if (count > 0 && list[2 * count - 2] == row) {
      list[2 * count - 1]++;
      return;
    }
    if (2 * count == list.length) {
      list = memory.resize(list, 2 * list.length);
    }
    list[2 * count] = row;
    list[2 * count + 1] = 1;
    pairs[term] = list;
    counts[term]++;
  }

  /** Returns a snapshot of the terms' postings. A negative id stands for an unknown term. */
  TermPostings of(int[] terms, @Nullable NestedElementRowMap elements) {
    var rows = new int[terms.length][];
    var sizes = new int[terms.length];
    for (int i = 0; i < terms.length; i++) {
      rows[i] = terms[i] < 0 ? NONE : pairs[terms[i]];
      sizes[i] = terms[i] < 0 ? 0 : counts[terms[i]];
    }
    return new TermPostings(rows, sizes, lengths, elements);
  }

  void write(DataOutput out) throws IOException {
    int terms = counts.length;
    out.writeInt(terms);
    for (int term = 0; term < terms; term++) {
      out.writeInt(counts[term]);
      for (int i = 0; i < 2 * counts[term]; i++) {
        out.writeInt(pairs[term][i]);
      }
    }
  }

  static TermFrequencies read(DataInput in, IndexHeapAccounting memory) throws IOException {
    var frequencies = new TermFrequencies(memory);
    int terms = in.readInt();
    frequencies.pairs = memory.resize(frequencies.pairs, terms);
    frequencies.counts = memory.resize(frequencies.counts, terms);
    for (int term = 0; term < terms; term++) {
      int count = in.readInt();
      frequencies.counts[term] = count;
      frequencies.pairs[term] = memory.ints(2 * count);
      for (int i = 0; i < 2 * count; i++) {
        frequencies.pairs[term][i] = in.readInt();
      }
      frequencies.countLengths(term);
    }
    return frequencies;
  }

  private void countLengths(int term) {
    for (int i = 0; i < 2 * counts[term]; i += 2) {
      int row = pairs[term][i];
      if (row >= lengths.length) {
        lengths = memory.resize(lengths, Math.max(row + 1, lengths.length * 2));
      }
      lengths[row] += pairs[term][i + 1];
    }
  }
}
