package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Term frequencies and document lengths for BM25.
 *
 * @param pairs returns a term's flattened (row, frequency) pairs, in row order
 * @param lengths the number of tokens per row, up to the last row that has any
 */
record TermFrequencies(IntFunction<Ints> pairs, Ints lengths) {
  private static final Ints NONE = Ints.of(new int[0], 0);

  static TermFrequencies open(IndexFileSectionReader in) {
    var pairs = in.next();
    var starts = in.nextLongs();
    return new TermFrequencies(
        term -> Ints.of(pairs.asSlice(starts.get(term), starts.get(term + 1) - starts.get(term))),
        in.nextInts());
  }

  static void write(
      List<Part<TermFrequencies>> parts, TermDictionaryMerger merge, IndexFileSectionWriter out) {
    var starts = out.scratch((merge.size() + 1L) * Long.BYTES);
    for (int id = 0; id < merge.size(); id++) {
      merge.forEachSource(id, (part, term) -> writePairs(parts.get(part), term, out));
      starts.setAtIndex(LONG, id + 1L, out.position());
    }
    out.endSection();
    out.putSection(starts);
    for (var part : parts) {
      while (out.position() / Integer.BYTES < part.base()) {
        out.putInt(0);
      }
      out.putInts(part.data().lengths, 0);
    }
    out.endSection();
  }

  private static void writePairs(Part<TermFrequencies> part, int term, IndexFileSectionWriter out) {
    var pairs = part.data().pairs.apply(term);
    for (int at = 0; at < pairs.size(); at += 2) {
      out.putInt(part.base() + pairs.get(at));
      out.putInt(pairs.get(at + 1));
    }
  }

  /** Returns a snapshot of the terms' postings. A negative id stands for an unknown term. */
  TermPostings of(int[] terms, @Nullable NestedElementRowMap elements) {
    var lists = IntStream.of(terms).mapToObj(term -> term < 0 ? NONE : pairs.apply(term));
    return new TermPostings(lists.toArray(Ints[]::new), lengths, elements);
  }

  void validate(int terms, int bound) {
    require(lengths.isWithin(0, Integer.MAX_VALUE), "a text has a negative length");
    for (int term = 0; term < terms; term++) {
      var list = pairs.apply(term);
      int previous = -1;
      for (int at = 0; at < list.size(); at += 2) {
        int row = list.get(at);
        require(
            row > previous && row < bound && list.get(at + 1) > 0, "a term frequency is invalid");
        previous = row;
      }
    }
  }

  /** Collects term frequencies on the heap. Each term's rows must be added in ascending order. */
  static final class Builder {
    private final IndexHeapAccounting memory;

    /** Per term, flattened (row, frequency) pairs. */
    private int[][] pairs = new int[16][];

    /** Per term, the number of pairs. */
    private int[] counts = new int[16];

    /** Per row, the number of tokens. */
    private int[] lengths = new int[64];

    private int rows;

    Builder(IndexHeapAccounting memory) {
      this.memory = memory;
    }

    /** Adds {@code times} occurrences of a term to a row. */
    void add(int term, int row, int times) {
      count(term, row, times);
      lengths[row] += times;
    }

    /** Adds an n-gram. It overlaps the row's tokens, so it adds length only if there are none. */
    void addGram(int term, int row) {
      count(term, row, 1);
      lengths[row] = Math.max(1, lengths[row]);
    }

    private void count(int term, int row, int times) {
      if (term >= counts.length) {
        int capacity = Math.max(term + 1, counts.length * 2);
        pairs = memory.resize(pairs, capacity);
        counts = memory.resize(counts, capacity);
      }
      if (row >= lengths.length) {
        lengths = memory.resize(lengths, Math.max(row + 1, lengths.length * 2));
      }
      rows = Math.max(rows, row + 1);
      int count = counts[term];
      var list = count == 0 ? memory.ints(2) : pairs[term];
      if (count > 0 && list[2 * count - 2] == row) {
        list[2 * count - 1] += times;
        return;
      }
      if (2 * count == list.length) {
        list = memory.resize(list, 2 * list.length);
      }
      list[2 * count] = row;
      list[2 * count + 1] = times;
      pairs[term] = list;
      counts[term]++;
    }

    TermFrequencies view() {
      return new TermFrequencies(
          term ->
              term < counts.length && counts[term] > 0
                  ? Ints.of(pairs[term], 2 * counts[term])
                  : NONE,
          Ints.of(lengths, rows));
    }
  }
}
