package io.sampo.storage.index.field;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/** The tokens of each row in their order: what phrases are looked for in. Rows come ascending. */
final class TokenLists {
  /** Between two texts of a row: no phrase goes over it. */
  static final int BREAK = -1;

  private final IndexMemory memory;
  private int[] tokens = new int[64];

  /** Where each row begins; one more than rows. */
  private int[] starts = new int[17];

  private int rows;

  TokenLists(IndexMemory memory) {
    this.memory = memory;
  }

  /** Adds to the row, which may be any behind the last. */
  void add(int row, int token) {
    endBefore(row);
    int end = starts[rows];
    if (end == tokens.length) {
      tokens = memory.resize(tokens, IndexMemory.capacity(end, end + 1L));
    }
    tokens[end] = token;
    starts[rows]++;
  }

  /** Makes the row the last one. */
  private void endBefore(int row) {
    while (rows <= row) {
      if (rows + 2 > starts.length) {
        starts = memory.resize(starts, starts.length * 2);
      }
      starts[rows + 1] = starts[rows];
      rows++;
    }
  }

  /** Whether the row has these tokens one after the other. */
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

  static TokenLists read(DataInput in, IndexMemory memory) throws IOException {
    var lists = new TokenLists(memory);
    for (int row = 0, count = in.readInt(); row < count; row++) {
      lists.endBefore(row);
      for (int left = in.readInt(); left > 0; left--) {
        lists.add(row, in.readInt());
      }
    }
    return lists;
  }
}
