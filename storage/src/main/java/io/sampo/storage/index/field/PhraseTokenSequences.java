package io.sampo.storage.index.field;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/** The token sequence of each row, for phrase matching. Rows must be added in ascending order. */
final class PhraseTokenSequences {
  /** Separator between two texts of a row, which no phrase can span. */
  static final int BREAK = -1;

  private final IndexHeapAccounting memory;
  private int[] tokens = new int[64];

  /** The start offset of each row, followed by the end offset of the last. */
  private int[] starts = new int[17];

  private int rows;

  PhraseTokenSequences(IndexHeapAccounting memory) {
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

  /** Adds empty rows until {@code row} is the last. */
  private void endBefore(int row) {
    while (rows <= row) {
      if (rows + 2 > starts.length) {
        starts = memory.resize(starts, starts.length * 2);
      }
      starts[rows + 1] = starts[rows];
      rows++;
    }
  }

  /** Returns true if the row contains these tokens consecutively. */
  boolean contains(int row, int[] phrase) {
    if (row >= rows) {
      return false;
    }
    for (int at = starts[row]; at <= starts[row + 1] - phrase.length; at++) {
      if (Arrays.equals(tokens, at, at + phrase.length, phrase, 0, phrase.length)) {
        return true;
      }
    }
    return false;
  }

  void write(DataOutput out) throws IOException {
    out.writeInt(rows);
    for (int row = 0; row < rows; row++) {
      out.writeInt(starts[row + 1] - starts[row]);
      for (int at = starts[row]; at < starts[row + 1]; at++) {
        out.writeInt(tokens[at]);
      }
    }
  }

  static PhraseTokenSequences read(DataInput in, IndexHeapAccounting memory) throws IOException {
    var lists = new PhraseTokenSequences(memory);
    for (int row = 0, count = in.readInt(); row < count; row++) {
      lists.endBefore(row);
      for (int left = in.readInt(); left > 0; left--) {
        lists.add(row, in.readInt());
      }
    }
    return lists;
  }
}
