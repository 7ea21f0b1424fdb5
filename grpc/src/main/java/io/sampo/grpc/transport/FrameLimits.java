package io.sampo.grpc.transport;

import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.pekko.util.ByteString;

/**
 * Checks the size of each frame and header block of a connection before Pekko buffers it. It reads
 * only frame headers. Not thread-safe.
 */
final class FrameLimits {
  /** The default of RFC 9113, which applies because the server announces no other size. */
  private static final int MAX_FRAME_BYTES = 16_384;

  /** Room for 32 settings. Pekko retains them until the client reads the acknowledgement. */
  private static final int MAX_SETTINGS_BYTES = 32 * 6;

  /** Eight times the frames that the largest header block needs. Empty frames count too. */
  private static final int MAX_BLOCK_FRAMES = 64;

  private static final int PREFACE_BYTES = 24;
  private static final int FRAME_HEADER_BYTES = 9;
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int CONTINUATION = 9;

  /** Lengths of the DATA frames that Pekko has yet to parse, at most those of one network read. */
  private final Queue<Integer> dataLengths = new ArrayDeque<>();

  private int bytesToSkip = PREFACE_BYTES;

  /** The first four bytes of the current frame, of which {@link #prefixBytes} have arrived. */
  private int prefix;

  private int prefixBytes;
  private int blockBytes;
  private int blockFrames;
  private boolean inBlock;

  /** Returns the next bytes of the connection unchanged, or throws if they exceed a limit. */
  ByteString check(ByteString bytes) {
    int offset = bytesToSkip;
    while (offset < bytes.length()) {
      prefix = (prefix << Byte.SIZE) | Byte.toUnsignedInt(bytes.apply(offset++));
      if (++prefixBytes == Integer.BYTES) {
        int length = prefix >>> Byte.SIZE;
        checkFrame(prefix & 0xFF, length);
        offset += FRAME_HEADER_BYTES - Integer.BYTES + length;
        prefixBytes = 0;
      }
    }
    bytesToSkip = offset - bytes.length();
    return bytes;
  }

  /**
   * Returns the next DATA frame's length with its padding, which Pekko's parser does not report.
   */
  int takeDataLength() {
    return dataLengths.remove();
  }

  private void checkFrame(int type, int length) {
    int maxBytes = type == SETTINGS ? MAX_SETTINGS_BYTES : MAX_FRAME_BYTES;
    if (length > maxBytes) {
      throw Http2Error.FRAME_SIZE_ERROR.toException("The frame exceeds " + maxBytes + " bytes");
    }
    switch (type) {
      case DATA -> dataLengths.add(length);
      case HEADERS -> {
        blockBytes = length;
        blockFrames = 1;
      }
      case CONTINUATION -> checkContinuation(length);
      default -> {} // Other frames are only limited in size.
    }
    inBlock = type == HEADERS || type == CONTINUATION;
  }

  private void checkContinuation(int length) {
    if (!inBlock) {
      throw Http2Error.PROTOCOL_ERROR.toException("CONTINUATION does not follow HEADERS");
    }
    blockBytes += length;
    if (blockBytes > HeaderLimits.MAX_BYTES || ++blockFrames > MAX_BLOCK_FRAMES) {
      throw Http2Error.ENHANCE_YOUR_CALM.toException(
          "The headers exceed %d bytes or %d frames"
              .formatted(HeaderLimits.MAX_BYTES, MAX_BLOCK_FRAMES));
    }
  }
}
