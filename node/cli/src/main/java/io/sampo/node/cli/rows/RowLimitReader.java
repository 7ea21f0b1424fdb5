package io.sampo.node.cli.rows;

import java.io.IOException;
import java.io.Reader;
import org.apache.commons.io.input.ProxyReader;

/** Fails when one row takes too many characters, as it does after a quote that is never closed. */
final class RowLimitReader extends ProxyReader {
  private long chars;

  RowLimitReader(Reader text) {
    super(text);
  }

  void startRow() {
    chars = 0;
  }

  @Override
  protected void beforeRead(int length) throws IOException {
    if (chars > JsonValues.MAX_ROW_CHARS) {
      throw new IOException(
          "the row has more than "
              + (JsonValues.MAX_ROW_CHARS >> 20)
              + " million characters; if it is a JSON object around the rows, name their key with --rows");
    }
  }

  @Override
  protected void afterRead(int read) {
    chars += Math.max(read, 0);
  }
}
