package io.sampo.node.cli.rows;

import java.io.IOException;
import java.io.Reader;

/** Fails when one row takes too many characters, as it does after a quote that is never closed. */
final class RowLimitReader extends Reader {
  private final Reader text;
  private long chars;

  RowLimitReader(Reader text) {
    this.text = text;
  }

  void startRow() {
    chars = 0;
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    if (chars > JsonValues.MAX_ROW_CHARS) {
      throw new IOException(
          "the row has more than "
              + (JsonValues.MAX_ROW_CHARS >> 20)
              + " million characters; if it is a JSON object around the rows, name their key with --rows");
    }
    int read = text.read(buffer, offset, length);
    chars += Math.max(read, 0);
    return read;
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
