package io.sampo.http;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.Adler32;
import java.util.zip.CRC32;
import java.util.zip.Checksum;
import java.util.zip.Deflater;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * Compresses one response body to gzip (RFC 1952) or zlib (RFC 1950). Text gets zlib's fastest
 * level. A run of numbers becomes a {@link NumberBlock} instead, because digits repeat only by
 * chance, and zlib would search them in vain. Not thread-safe.
 */
final class ResponseCompressor {
  private static final ByteString GZIP_HEADER =
      ByteString.fromInts(0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 0xFF);
  private static final ByteString ZLIB_HEADER = ByteString.fromInts(0x78, 1);
  private static final ByteString EMPTY_LAST_BLOCK = ByteString.fromInts(3, 0);
  private static final int CELL_BYTES = 256;
  private static final int SAMPLES = 16;
  private static final int MAX_RUN_BYTES = 64 << 10;

  /** A shorter run of numbers does not pay for its header and for the flush of zlib. */
  private static final int MIN_RUN_BYTES = 2 << 10;

  private final boolean isGzip;
  private final ByteString header;
  private final Checksum checksum;
  private int length;

  ResponseCompressor(ContentEncoding encoding) {
    assert encoding.isWritten();
    isGzip = encoding == ContentEncoding.GZIP;
    header = isGzip ? GZIP_HEADER : ZLIB_HEADER;
    checksum = isGzip ? new CRC32() : new Adler32();
  }

  ByteString compress(ByteString body) {
    return header.concat(blocks(body)).concat(trailer());
  }

  /** Compresses a body that is streamed once. If the stream fails, it gets no trailer. */
  Source<ByteString, NotUsed> compress(Source<ByteString, NotUsed> body) {
    return Source.single(header)
        .concat(body.map(this::blocks))
        .concatLazy(Source.lazySingle(this::trailer));
  }

  /** Returns deflate blocks that end at a byte. No native memory outlives the call. */
  private ByteString blocks(ByteString part) {
    var text = part.toArrayUnsafe();
    checksum.update(text);
    length += text.length; // gzip records the length modulo 2³²
    var blocks = new ByteStringBuilder();
    var buffer = new byte[8 << 10];
    try (var deflater = new Deflater(Deflater.BEST_SPEED, /* nowrap= */ true)) {
      int done = 0;
      for (int from = 0, to; from < text.length; from = Math.max(to, from + CELL_BYTES)) {
        to = endOfNumbers(text, from);
        if (to - from >= MIN_RUN_BYTES) {
          deflater.setInput(text, done, from - done);
          drain(deflater, buffer, blocks);
          blocks.append(NumberBlock.of(text, from, to));
          done = to;
        }
      }
      deflater.setInput(text, done, text.length - done);
      drain(deflater, buffer, blocks);
    }
    return blocks.result();
  }

  /** A full flush keeps later matches from reaching back across blocks that zlib has not seen. */
  private static void drain(Deflater deflater, byte[] buffer, ByteStringBuilder blocks) {
    for (int count = 0; count == buffer.length || !deflater.needsInput(); ) {
      count = deflater.deflate(buffer, 0, buffer.length, Deflater.FULL_FLUSH);
      blocks.append(ByteString.fromArray(buffer, 0, count));
    }
  }

  /** Returns the end of the cells from here on of which three quarters of a sample are numeric. */
  private static int endOfNumbers(byte[] text, int from) {
    int end = from;
    for (; text.length - end >= CELL_BYTES && end - from < MAX_RUN_BYTES; end += CELL_BYTES) {
      int numeric = 0;
      for (int at = end; at < end + CELL_BYTES; at += CELL_BYTES / SAMPLES) {
        numeric += text[at] >= ',' && text[at] <= '9' ? 1 : 0;
      }
      if (4 * numeric < 3 * SAMPLES) {
        break;
      }
    }
    return end;
  }

  private ByteString trailer() {
    var trailer = ByteBuffer.allocate(2 * Integer.BYTES);
    if (isGzip) {
      trailer.order(ByteOrder.LITTLE_ENDIAN).putInt((int) checksum.getValue()).putInt(length);
    } else {
      trailer.putInt((int) checksum.getValue());
    }
    return EMPTY_LAST_BLOCK.concat(ByteString.fromByteBuffer(trailer.flip()));
  }
}
