package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.payload.SequenceSearch;
import java.util.List;
import java.util.Objects;
import org.roaringbitmap.RoaringBitmap;
import org.roaringbitmap.RoaringBitmapWriter;

/**
 * The token sequence of each row, for phrase matching.
 *
 * @param tokens the term ids of all rows, concatenated
 * @param starts each row's start offset in {@code tokens}, followed by the end offset of the last
 *     non-empty row
 */
record PhraseMatchForwardIndex(Ints tokens, Ints starts) {
  /**
   * Marker that separates two text values of the same row, so that no phrase matches across them.
   */
  static final int BREAK = -1;

  static PhraseMatchForwardIndex open(IndexFileSectionReader in) {
    return new PhraseMatchForwardIndex(in.nextInts(), in.nextInts());
  }

  static void write(
      List<Part<PhraseMatchForwardIndex>> parts,
      TermDictionaryMerger merge,
      IndexFileSectionWriter out) {
    for (int part = 0; part < parts.size(); part++) {
      var tokens = parts.get(part).data().tokens;
      for (int at = 0; at < tokens.size(); at++) {
        int token = tokens.get(at);
        out.putInt(token == BREAK ? BREAK : merge.mergedId(part, token));
      }
    }
    out.endSection();
    int tokensBefore = 0;
    for (var part : parts) {
      while (out.position() / Integer.BYTES < part.base()) {
        out.putInt(tokensBefore);
      }
      var starts = part.data().starts;
      for (int row = 0; row < starts.size() - 1; row++) {
        out.putInt(tokensBefore + starts.get(row));
      }
      tokensBefore = Math.addExact(tokensBefore, part.data().tokens.size());
    }
    out.putInt(tokensBefore);
    out.endSection();
  }

  /** Returns those of the candidate rows that contain these tokens consecutively. */
  RoaringBitmap containing(int[] phrase, RoaringBitmap candidates) {
    int rows = starts.size() - 1;
    var found = RoaringBitmapWriter.writer().get();
    var scanner = new Scanner(tokens, new SequenceSearch(phrase));
    candidates.forEach((int row) -> {
      if (row < rows && scanner.contains(starts.get(row), starts.get(row + 1))) {
        found.add(row);
      }
    });
    return found.get();
  }

  void validate() {
    require(
        starts.size() > 0 && starts.isSorted() && starts.isWithin(0, tokens.size() + 1),
        "the offsets of token sequences are invalid");
  }

  /**
   * Searches token ranges for a phrase. Ranges must be searched in ascending order. Tokens are
   * buffered, so that nearby ranges need only one read.
   */
  private static final class Scanner {
    private static final int WINDOW_TOKENS = 128;

    private final Ints tokens;
    private final SequenceSearch phrase;
    private final int[] window = new int[WINDOW_TOKENS];
    private int windowStart;
    private int windowEnd;

    Scanner(Ints tokens, SequenceSearch phrase) {
      this.tokens = tokens;
      this.phrase = phrase;
    }

    boolean contains(int from, int to) {
      Objects.checkFromToIndex(from, to, tokens.size());
      int matched = 0;
      for (int at = from; at < to && matched < phrase.length(); at++) {
        if (at >= windowEnd) {
          windowStart = at;
          windowEnd = at + Math.min(window.length, tokens.size() - at);
          tokens.copy(at, window, windowEnd - at);
        }
        matched = phrase.advance(matched, window[at - windowStart]);
      }
      return matched == phrase.length();
    }
  }

  /** Growing token sequences on the heap. Rows must be added in ascending order. */
  static final class Builder {
    private final IndexHeapAccounting memory;
    private int[] tokens = new int[64];

    private int[] starts = new int[17];

    private int rows;

    Builder(IndexHeapAccounting memory) {
      this.memory = memory;
    }

    /** Appends a token to {@code row}, which must be the last row or a later one. */
    void add(int row, int token) {
      endBefore(row);
      int end = starts[rows];
      if (end == tokens.length) {
        tokens = memory.resize(tokens, IndexHeapAccounting.capacity(end, end + 1L));
      }
      tokens[end] = token;
      starts[rows]++;
    }

    /** Appends empty token sequences for all missing rows up to and including {@code row}. */
    private void endBefore(int row) {
      while (rows <= row) {
        if (rows + 2 > starts.length) {
          starts = memory.resize(starts, starts.length * 2);
        }
        starts[rows + 1] = starts[rows];
        rows++;
      }
    }

    PhraseMatchForwardIndex view() {
      return new PhraseMatchForwardIndex(Ints.of(tokens, starts[rows]), Ints.of(starts, rows + 1));
    }
  }
}
