package io.sampo.storage.qdrant.wal;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.SourceFile;
import java.io.FilterInputStream;
import java.io.IOException;
import java.util.Objects;

/**
 * Streams the tokens of CBOR input of any length. Reserves memory for each token, because the
 * parser buffers some tokens in full.
 */
final class CborScanner implements AutoCloseable {
  private static final int HEAP_BYTES_PER_BYTE = 8;

  private final SourceFile bytes;
  private final CBORParser parser;
  private long tokenBytes;

  /** Opens a map or an array. */
  CborScanner(CBORFactory format, SourceFile bytes, ImportMemoryTracker heap, JsonToken container)
      throws IOException {
    this.bytes = bytes;
    this.parser =
        format.createParser(
            new FilterInputStream(bytes.stream()) {
              @Override
              public int read(byte[] into, int at, int length) throws IOException {
                tokenBytes += length;
                heap.borrow(bytes.path(), HEAP_BYTES_PER_BYTE * tokenBytes);
                return super.read(into, at, length);
              }
            });
    bytes.require(next() == container, "an operation has a value of the wrong type");
  }

  /**
   * Returns the next token. Rejects CBOR tags: Qdrant never writes them, and some tags make the
   * parser keep strings in memory.
   */
  JsonToken next() throws IOException {
    tokenBytes = 0;
    var token = parser.nextToken();
    bytes.require(token != null && parser.getCurrentTag() == -1, "an operation is not valid CBOR");
    return Objects.requireNonNull(token);
  }

  /** Skips the value that starts at the current token, and returns the token after it. */
  JsonToken skipValue() throws IOException {
    for (int depth = parser.currentToken().isStructStart() ? 1 : 0; depth > 0; ) {
      var token = next();
      if (token.isStructStart()) {
        depth++;
      } else if (token.isStructEnd()) {
        depth--;
      }
    }
    return next();
  }

  String name() throws IOException {
    return parser.currentName();
  }

  /** Returns the offset of the current token. */
  int offset() {
    return (int) parser.currentTokenLocation().getByteOffset();
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
