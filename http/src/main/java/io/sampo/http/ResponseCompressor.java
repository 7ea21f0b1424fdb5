package io.sampo.http;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.Adler32;
import java.util.zip.CRC32;
import java.util.zip.Checksum;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Compresses one response body to gzip (RFC 1952) or zlib (RFC 1950). It tells the {@link
 * DeflateEncoder} where runs of numbers are, because digits repeat only by chance, and a search for
 * matches would be in vain. Not thread-safe.
 */
final class ResponseCompressor {
  private static final ByteString GZIP_HEADER =
      ByteString.fromInts(0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 0xFF);
  private static final ByteString ZLIB_HEADER = ByteString.fromInts(0x78, 1);
  private static final ByteString EMPTY_LAST_BLOCK = ByteString.fromInts(3, 0);
  private static final int CELL_BYTES = 256;
  private static final int SAMPLES = 16;

  /** A longer body is compressed in parts, which bounds the encoder's buffers. */
  private static final int PART_BYTES = 128 << 10;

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
    var compressed = header;
    for (int at = 0; at < body.length(); at += PART_BYTES) {
      compressed = compressed.concat(blocks(body.drop(at).take(PART_BYTES)));
    }
    return compressed.concat(trailer());
  }

  /** Compresses a body that is streamed once. If the stream fails, it gets no trailer. */
  Source<ByteString, NotUsed> compress(Source<ByteString, NotUsed> body) {
    return Source.single(header)
        .concat(body.map(this::blocks))
        .concatLazy(Source.lazySingle(this::trailer));
  }

  /** Returns deflate blocks that end at a byte. */
  private ByteString blocks(ByteString part) {
    var text = part.toArrayUnsafe();
    checksum.update(text);
    length += text.length; // gzip records the length modulo 2³²
    var encoder = new DeflateEncoder(text);
    int done = 0;
    for (int from = 0, to; from < text.length; from = Math.max(to, from + CELL_BYTES)) {
      to = endOfNumbers(text, from);
      if (to - from >= DeflateEncoder.MIN_NUMBER_BYTES) {
        encoder.addText(done, from);
        encoder.addNumbers(from, to);
        done = to;
      }
    }
    encoder.addText(done, text.length);
    return encoder.finish();
  }

  /** Returns the end of the cells from here on of which three quarters of a sample are numeric. */
  private static int endOfNumbers(byte[] text, int from) {
    int end = from;
    for (; text.length - end >= CELL_BYTES; end += CELL_BYTES) {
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
