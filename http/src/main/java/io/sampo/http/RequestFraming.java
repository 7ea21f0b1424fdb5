package io.sampo.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Finds where the HTTP/1.1 requests of a connection end, before Pekko parses them (decision 0040).
 * It rejects lengths that a proxy could read differently, and lines that Pekko would buffer without
 * a limit. It converts Latin-1 headers to UTF-8, and escapes what Pekko would reject in a target.
 * Bodies are skipped, not read. Not thread-safe.
 */
final class RequestFraming {
  /** The limit on a request's line and headers together, with room for long JWTs. */
  static final int MAX_HEAD_BYTES = 128 << 10;

  /** Pekko has the same limit, but does not count a repeated {@code Connection}. */
  static final int MAX_HEADERS = 128;

  /** The longest target that Pekko gets: escaping turns one byte into three. */
  static final int MAX_ESCAPED_TARGET_BYTES = 3 * MAX_HEAD_BYTES;

  /** Pekko's limit on a chunk's extensions, which must be below the length of {@link #INVALID}. */
  static final int MAX_CHUNK_EXTENSION_BYTES = 256;

  /** The limit on a request line's slashes, because Pekko recurses once per segment of a path. */
  private static final int MAX_SLASHES = 512;

  /** The limit on the other lines, and on a header that has the body's length. */
  private static final int MAX_LINE_BYTES = 16 << 10;

  /**
   * A request up to this size is passed on in one piece, even if its client sends the headers and
   * the body separately. Pekko would otherwise start a stream for the body, which costs more than
   * many a request.
   */
  private static final int MAX_JOINED_BYTES = 32 << 10;

  private static final String EXPECT = "expect:";
  private static final String CONTENT_LENGTH = "content-length:";
  private static final String TRANSFER_ENCODING = "transfer-encoding:";
  private static final Pattern LENGTH = Pattern.compile("[ \t]*+([0-9]{1,18})[ \t]*+");
  private static final Pattern CHUNKED = Pattern.compile("(?i)[ \t]*+chunked[ \t]*+");
  private static final Pattern CHUNK_SIZE =
      Pattern.compile("0*(\\p{XDigit}{1,8})[ \t]*+(?:;[^\r]*+)?");
  private static final Pattern UNESCAPED = Pattern.compile("[\\x80-\\xFF]|%(?!\\p{XDigit}{2})");

  /**
   * Replaces the end of a rejected line. Pekko accepts this many NULs in no line, so it responds
   * with 400 after the earlier responses, and closes the connection. The blank ends a target.
   */
  private static final ByteString INVALID = ByteString.fromString("\0".repeat(512) + ' ');

  private static final ByteString BAD_REQUEST =
      ByteString.fromString("HTTP/1.1 400 Bad Request\r\n");

  /** What comes next, after {@link #bytesToSkip} bytes of the body. */
  private enum State {
    HEADER,
    CHUNK_START,
    CHUNK_END,
    TRAILER,
    REQUEST_END,
    REJECTED
  }

  private final StringBuilder line = new StringBuilder();

  /** The start of a small request whose body has not arrived completely. */
  private ByteString held = ByteString.emptyByteString();

  private boolean mayHold = true;
  private State state = State.HEADER;
  private String rejection = "";
  private long bytesToSkip;
  private long contentLength;
  private boolean chunked;
  private int headers;
  private int headBytes;
  private int slashes;

  /** The index in {@link #line} from which it is withheld until it can be converted, or -1. */
  private int withheldStart = -1;

  /**
   * Returns the next bytes of the connection, split after each request. Pekko's parser recurses
   * once per request in its input, so many pipelined requests would overflow the stack.
   */
  List<ByteString> split(ByteString input) {
    var parts = new ArrayList<ByteString>(1);
    int start = 0;
    int offset = 0;
    while (offset < input.length() && state != State.REJECTED) {
      if (headBytes == 0 && isLineBreak(input.apply(offset))) {
        start = ++offset; // RFC 9112, 2.2: some clients send an empty line after a body
        continue;
      }
      if (bytesToSkip > 0) {
        int skipped = (int) Math.min(bytesToSkip, input.length() - offset);
        bytesToSkip -= skipped;
        offset += skipped;
      } else {
        byte next = input.apply(offset);
        if (withheldStart < 0 && mayNeedConversion(next)) {
          withheldStart = line.length();
          parts.add(input.slice(start, offset));
        }
        if (withheldStart >= 0) {
          start = offset;
          if (next == '\n') {
            var withheld = line.substring(withheldStart);
            parts.add(isInRequestLine() ? escape(withheld) : toUtf8(withheld));
            withheldStart = -1;
          }
        }
        offset++;
        state = readByte(next);
      }
      if (state == State.REJECTED) {
        parts.add(input.slice(start, offset - 1).concat(INVALID));
      } else if (state == State.REQUEST_END && bytesToSkip == 0) {
        parts.add(afterHeld(input.slice(start, offset)));
        start = offset;
        startRequest();
      } else if (offset == input.length() && withheldStart < 0) {
        var rest = input.drop(start);
        if (awaitsSmallBody(rest)) {
          held = afterHeld(rest);
        } else {
          parts.add(afterHeld(rest));
        }
      }
    }
    return parts;
  }

  /**
   * Returns the next bytes for the client. Pekko's response to a rejected request blames {@link
   * #INVALID}, which the client has not sent, so it is replaced by one with the real reason.
   */
  ByteString explain(ByteString output) {
    if (rejection.isEmpty()
        || !output.startsWith(BAD_REQUEST, 0)
        || !output.utf8String().contains("Illegal ")) {
      return output;
    }
    return BAD_REQUEST.concat(
        ByteString.fromString(
            "Content-Type: text/plain\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                .formatted(rejection.length(), rejection)));
  }

  private State reject(String reason) {
    rejection = reason;
    return State.REJECTED;
  }

  private boolean mayNeedConversion(byte next) {
    return next < 0
        ? state == State.HEADER || state == State.TRAILER
        : next == '%' && isInRequestLine();
  }

  private boolean isInRequestLine() {
    return state == State.HEADER && headers == 0;
  }

  /** Percent-encodes the bytes beyond ASCII, and each percent sign that begins no escape. */
  private static ByteString escape(String latin1) {
    return ByteString.fromString(
        UNESCAPED
            .matcher(latin1)
            .replaceAll(found -> '%' + Integer.toHexString(found.group().charAt(0))));
  }

  /**
   * Returns the bytes of a header as UTF-8, reading them as Latin-1 if they are anything else.
   * Pekko decodes UTF-8 without checking it, and would take the line's end for a part of a
   * character.
   */
  private static ByteString toUtf8(String latin1) {
    byte[] bytes = latin1.getBytes(ISO_8859_1);
    boolean isUtf8 = Arrays.equals(bytes, new String(bytes, UTF_8).getBytes(UTF_8));
    return ByteString.fromArrayUnsafe(isUtf8 ? bytes : latin1.getBytes(UTF_8));
  }

  /** Returns true if the start of a small request waits for the rest of its body. */
  boolean isHolding() {
    return held.nonEmpty();
  }

  /** Returns the held bytes. The rest of their request is passed on as it arrives. */
  ByteString release() {
    mayHold = false;
    return afterHeld(ByteString.emptyByteString());
  }

  private boolean awaitsSmallBody(ByteString rest) {
    return state == State.REQUEST_END
        && mayHold
        && held.length() + rest.length() + bytesToSkip <= MAX_JOINED_BYTES;
  }

  private ByteString afterHeld(ByteString bytes) {
    var joined = held.isEmpty() ? bytes : held.concat(bytes).compact();
    held = ByteString.emptyByteString();
    return joined;
  }

  private void startRequest() {
    mayHold = true;
    state = State.HEADER;
    contentLength = 0;
    chunked = false;
    headers = 0;
    headBytes = 0;
    slashes = 0;
  }

  private State readByte(byte next) {
    if (state == State.HEADER && ++headBytes > MAX_HEAD_BYTES) {
      return reject("The target and headers exceed the limit of " + MAX_HEAD_BYTES + " bytes");
    }
    if (next == '/' && isInRequestLine() && ++slashes > MAX_SLASHES) {
      return reject("The request line exceeds the limit of " + MAX_SLASHES + " slashes");
    }
    if (next != '\n') {
      line.append((char) Byte.toUnsignedInt(next));
      return state != State.HEADER && line.length() > MAX_LINE_BYTES
          ? reject("A line of the chunked body exceeds the limit of " + MAX_LINE_BYTES + " bytes")
          : state;
    }
    boolean crlf = !line.isEmpty() && line.charAt(line.length() - 1) == '\r';
    var text = line.substring(0, line.length() - (crlf ? 1 : 0));
    line.setLength(0);
    return switch (state) {
      case HEADER -> text.isEmpty() ? startBody() : readHeader(text);
      case CHUNK_START -> crlf ? startChunk(text) : State.REJECTED;
      case CHUNK_END -> crlf && text.isEmpty() ? State.CHUNK_START : State.REJECTED;
      case TRAILER -> text.isEmpty() ? State.REQUEST_END : State.TRAILER;
      case REQUEST_END, REJECTED -> throw new IllegalStateException("A line in state " + state);
    };
  }

  /** Reads a header, or the request line, which looks like an unknown header here. */
  private State readHeader(String text) {
    if (text.charAt(0) == ' ' || text.charAt(0) == '\t') {
      return reject("A header must not be folded over several lines");
    }
    if (++headers > MAX_HEADERS) {
      return reject("The request exceeds the limit of " + (MAX_HEADERS - 1) + " headers");
    }
    if (hasName(text, CONTENT_LENGTH)) {
      var length = LENGTH.matcher(text.substring(CONTENT_LENGTH.length()));
      if (text.length() > MAX_LINE_BYTES || !length.matches()) {
        return reject("Content-Length must be a number of at most 18 digits");
      }
      contentLength = Long.parseLong(length.group(1));
    } else if (hasName(text, TRANSFER_ENCODING)) {
      if (!CHUNKED.matcher(text.substring(TRANSFER_ENCODING.length())).matches()) {
        return reject("The only supported Transfer-Encoding is chunked");
      }
      chunked = true;
    } else if (hasName(text, EXPECT)) {
      mayHold = false; // the client waits for a response before it sends the body
    }
    return State.HEADER;
  }

  /** Pekko itself rejects a request with two different lengths, or with a length and chunks. */
  private State startBody() {
    bytesToSkip = chunked ? 0 : contentLength;
    return chunked ? State.CHUNK_START : State.REQUEST_END;
  }

  private State startChunk(String text) {
    var size = CHUNK_SIZE.matcher(text);
    if (!size.matches()) {
      return State.REJECTED;
    }
    bytesToSkip = Long.parseLong(size.group(1), 16);
    return bytesToSkip == 0 ? State.TRAILER : State.CHUNK_END;
  }

  private static boolean isLineBreak(byte next) {
    return next == '\r' || next == '\n';
  }

  private static boolean hasName(String header, String name) {
    return header.regionMatches(/* ignoreCase= */ true, 0, name, 0, name.length());
  }
}
