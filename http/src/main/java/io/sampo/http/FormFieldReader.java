package io.sampo.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.pekko.util.ByteString;

/**
 * Extracts one field from a multipart form (RFC 7578) while its bytes arrive. Pekko's parser
 * rejects many forms that programs write by hand, and buffers without a limit.
 *
 * <p>The first part with the field's name counts. Lines may end in CRLF or in LF, as the first
 * boundary's does. Every fault is a {@link Rejection.BadRequest}. Not thread-safe.
 */
final class FormFieldReader {
  /** A snapshot upload needs one part. */
  private static final int MAX_PARTS = 100;

  /** Bytes before the first part. With a wrong boundary, they would be the whole upload. */
  private static final int MAX_PREAMBLE_BYTES = 1 << 20;

  /** The limit on the headers of a part together, and on the line of a boundary. */
  private static final int MAX_HEAD_BYTES = 16 << 10;

  private enum State {
    PREAMBLE,
    HEADERS,
    WANTED_CONTENT,
    OTHER_CONTENT,
    EPILOGUE
  }

  private final String field;
  private final String boundary;

  /** The line end and the boundary that end a part. */
  private byte[] delimiter;

  /** The unread bytes begin at {@link #offset}. The first boundary needs no line end before it. */
  private byte[] buffer = {'\n'};

  private int offset;
  private State state = State.PREAMBLE;
  private ByteString content = ByteString.emptyByteString();
  private long preambleBytes;
  private int headBytes;
  private int parts;
  private boolean isWanted;
  private boolean isFound;

  FormFieldReader(String boundary, String field) {
    this.field = field;
    this.boundary = boundary;
    delimiter = ("\n--" + boundary).getBytes(UTF_8);
  }

  /** Takes the next bytes of the form, and returns the next bytes of the field. */
  ByteString read(ByteString input) {
    int kept = buffer.length - offset;
    buffer = Arrays.copyOfRange(buffer, offset, buffer.length + input.length());
    input.copyToBuffer(ByteBuffer.wrap(buffer, kept, input.length()));
    offset = 0;
    content = ByteString.emptyByteString();
    boolean hasAdvanced = true;
    while (hasAdvanced) {
      hasAdvanced =
          switch (state) {
            case PREAMBLE, WANTED_CONTENT, OTHER_CONTENT -> readContent();
            case HEADERS -> readHeader();
            case EPILOGUE -> {
              offset = buffer.length;
              yield false;
            }
          };
    }
    return content;
  }

  /** Checks, after the last byte, that the form was complete and had the field. */
  void finish() {
    if (state == State.PREAMBLE) {
      throw wrongBoundary();
    } else if (state != State.EPILOGUE) {
      throw fault("ends before its closing boundary");
    } else if (!isFound) {
      throw fault("has no field `" + field + "`");
    }
  }

  /** Reads up to the next boundary and past it. Returns false if that needs more bytes. */
  private boolean readContent() {
    int at = findDelimiter();
    consume(at);
    int end = at + delimiter.length;
    if (end + 1 < buffer.length && buffer[end] == '-' && buffer[end + 1] == '-') {
      state = State.EPILOGUE;
      return true;
    }
    while (end < buffer.length && (buffer[end] == ' ' || buffer[end] == '\t')) {
      end++;
    }
    requireShortHead(end - at);
    if (end + 1 >= buffer.length) {
      return false;
    }
    boolean isCrlf = buffer[end] == '\r' && buffer[end + 1] == '\n';
    if (isCrlf || buffer[end] == '\n') {
      offset = end + (isCrlf ? 2 : 1);
      startPart(isCrlf);
    } else {
      consume(at + 1); // the line only begins like the boundary
    }
    return true;
  }

  /** Returns where the next delimiter begins, or may begin once more bytes have arrived. */
  private int findDelimiter() {
    byte first = delimiter[0];
    for (int at = offset; at < buffer.length; at++) {
      if (buffer[at] == first) {
        int length = Math.min(delimiter.length, buffer.length - at);
        if (Arrays.equals(buffer, at, at + length, delimiter, 0, length)) {
          return at;
        }
      }
    }
    return buffer.length;
  }

  private void consume(int end) {
    if (state == State.WANTED_CONTENT) {
      content = content.concat(ByteString.fromArrayUnsafe(buffer, offset, end - offset));
    } else if (state == State.PREAMBLE && (preambleBytes += end - offset) > MAX_PREAMBLE_BYTES) {
      throw wrongBoundary();
    }
    offset = end;
  }

  private void startPart(boolean isCrlf) {
    if (++parts > MAX_PARTS) {
      throw fault("has more than " + MAX_PARTS + " parts");
    }
    if (state == State.PREAMBLE && isCrlf) {
      delimiter = ("\r\n--" + boundary).getBytes(UTF_8);
    }
    state = State.HEADERS;
    headBytes = 0;
    isWanted = false;
  }

  /** Reads one line of a part's headers. Returns false if that needs more bytes. */
  private boolean readHeader() {
    int end = offset;
    while (end < buffer.length && buffer[end] != '\n') {
      end++;
    }
    requireShortHead(headBytes + end - offset);
    if (end == buffer.length) {
      return false;
    }
    var line = new String(buffer, offset, end - offset, UTF_8).strip();
    if (line.isEmpty() && (isFound || !isWanted)) {
      state = State.OTHER_CONTENT; // in a part without content, this line begins the delimiter
      return true;
    }
    headBytes += end + 1 - offset;
    offset = end + 1;
    var header = line.split(":", 2);
    if (line.isEmpty()) {
      state = State.WANTED_CONTENT;
      isFound = true;
    } else if (header.length == 2 && header[0].strip().equalsIgnoreCase("content-disposition")) {
      isWanted = field.equals(HeaderValue.parse(header[1]).parameters().get("name"));
    }
    return true;
  }

  private static void requireShortHead(int bytes) {
    if (bytes > MAX_HEAD_BYTES) {
      throw fault("has a part whose headers exceed " + MAX_HEAD_BYTES + " bytes");
    }
  }

  private RejectedException wrongBoundary() {
    return fault("does not start with its boundary `--" + boundary + "`");
  }

  static RejectedException fault(String problem) {
    return RejectedException.badRequest("the form " + problem);
  }
}
