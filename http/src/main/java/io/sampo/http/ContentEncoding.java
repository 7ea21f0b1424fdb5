package io.sampo.http;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.zstd.ZstdInputStream;
import io.sampo.http.error.RequestErrorException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.brotli.dec.BrotliInputStream;

/**
 * HTTP content encodings. All are accepted in requests. Responses use only gzip and deflate, which
 * the JDK provides and every client supports.
 */
enum ContentEncoding {
  GZIP,
  DEFLATE,
  BR,
  ZSTD;

  private static final int BUFFER_BYTES = 8 << 10;

  /** Returns the encoding's name in HTTP headers. */
  String token() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Selects a response encoding from an {@code Accept-Encoding} header, preferring gzip. */
  static Optional<ContentEncoding> accepted(String acceptEncoding) {
    ContentEncoding found = null;
    for (var item : acceptEncoding.split(",")) {
      var parts = item.strip().split(";");
      boolean rejected =
          parts.length > 1 && parts[1].strip().replace(" ", "").matches("q=0(\\.0*)?");
      var encoding = named(parts[0].strip()).filter(ContentEncoding::isWritten);
      if (encoding.isPresent() && !rejected && found != GZIP) {
        found = encoding.get();
      }
    }
    return Optional.ofNullable(found);
  }

  /**
   * Parses a {@code Content-Encoding} header. Empty means that the body is read as it is. Unknown
   * words are ignored, as in Qdrant: many clients put their charset there.
   */
  static Optional<ContentEncoding> ofRequest(String contentEncoding) {
    for (var token : contentEncoding.split(",")) {
      var encoding = named(token.strip());
      if (encoding.isPresent()) {
        return encoding;
      }
    }
    return Optional.empty();
  }

  /** Returns true if a {@code Content-Encoding} header names only what cannot be decoded. */
  static boolean isUnknown(String contentEncoding) {
    return !contentEncoding.isBlank()
        && !contentEncoding.equalsIgnoreCase("identity")
        && ofRequest(contentEncoding).isEmpty();
  }

  private static Optional<ContentEncoding> named(String token) {
    return switch (token.toLowerCase(Locale.ROOT)) {
      case "gzip", "x-gzip" -> Optional.of(GZIP);
      case "deflate" -> Optional.of(DEFLATE);
      case "br" -> Optional.of(BR);
      case "zstd" -> Optional.of(ZSTD);
      default -> Optional.empty();
    };
  }

  boolean isWritten() {
    return this == GZIP || this == DEFLATE;
  }

  /** Decompresses a body into the buffer, whose limit bounds the output. */
  byte[] decode(byte[] body, BodyBuffer to) {
    try (var in = decoder(body)) {
      return to.append(in).bytes();
    } catch (IOException | MalformedInputException e) {
      throw RequestErrorException.corruptEncoding(token());
    }
  }

  private InputStream decoder(byte[] body) throws IOException {
    var in = new ByteArrayInputStream(body);
    return switch (this) {
      case GZIP -> new GZIPInputStream(in, BUFFER_BYTES);
      case DEFLATE -> new Inflate(in, !hasZlibHead(body));
      case BR -> new BrotliInputStream(in);
      case ZSTD -> new ZstdInputStream(in);
    };
  }

  /** An inflate stream that frees its native decompressor on close. */
  private static final class Inflate extends InflaterInputStream {
    Inflate(InputStream in, boolean bare) {
      super(in, new Inflater(bare), BUFFER_BYTES);
    }

    @Override
    public void close() throws IOException {
      super.close();
      inf.end();
    }
  }

  /** Returns true if the body has a zlib header (RFC 1950). Some clients send raw deflate. */
  private static boolean hasZlibHead(byte[] body) {
    return body.length > 1
        && (body[0] & 0x0F) == Deflater.DEFLATED
        && (Byte.toUnsignedInt(body[0]) << 8 | Byte.toUnsignedInt(body[1])) % 31 == 0;
  }
}
