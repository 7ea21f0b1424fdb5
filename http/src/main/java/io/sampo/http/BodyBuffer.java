package io.sampo.http;

import io.sampo.http.error.RequestErrorException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates a request body as it arrives or is decompressed. It reserves memory as it grows, so a
 * body of unknown length holds only what it needs. Not thread-safe.
 */
final class BodyBuffer {
  private static final int FIRST_BYTES = 16 << 10;

  private final int maxBytes;
  private final Reservation memory;
  private byte[] bytes;
  private int size;

  /**
   * The error if the body is too large or memory ran out. The rest is then read and dropped, so
   * that a client that is still sending sees the response.
   */
  private @Nullable RuntimeException rejection;

  private long droppedBytes;

  /** Creates a buffer with capacity {@code reservedBytes}, which {@code memory} already covers. */
  BodyBuffer(int reservedBytes, int maxBytes, Reservation memory) {
    this.bytes = new byte[reservedBytes];
    this.maxBytes = maxBytes;
    this.memory = memory;
  }

  boolean isUntouched() {
    return size == 0;
  }

  BodyBuffer append(ByteString part) {
    int length = part.length();
    if (rejection != null) {
      droppedBytes += length;
      if (droppedBytes > RequestBodyReader.MAX_DISCARDED_BYTES) {
        throw rejection;
      }
      return this;
    }
    try {
      reserve(length);
      part.asByteBuffer().get(bytes, size, length);
    } catch (RejectedException | RequestErrorException e) {
      rejection = e;
      bytes = new byte[0];
      memory.shrink(Long.MAX_VALUE);
    }
    size += length;
    return this;
  }

  /** Appends the stream's remaining bytes. */
  BodyBuffer append(InputStream in) throws IOException {
    while (true) {
      if (size == maxBytes) {
        if (in.read() >= 0) {
          throw RequestErrorException.bodyOverflow(maxBytes);
        }
        return this;
      }
      reserve(1);
      int read = in.read(bytes, size, bytes.length - size);
      if (read < 0) {
        return this;
      }
      size += read;
    }
  }

  private void reserve(int length) {
    if (size + (long) length > maxBytes) {
      throw RequestErrorException.bodyOverflow(maxBytes);
    }
    if (size + length > bytes.length) {
      int doubled = (int) Math.min(maxBytes, Math.max(FIRST_BYTES, 2L * bytes.length));
      int capacity = Math.max(size + length, doubled);
      resize(capacity);
    }
  }

  private void resize(int capacity) {
    int before = bytes.length;
    memory.grow(capacity);
    bytes = Arrays.copyOf(bytes, capacity);
    memory.shrink(before);
  }

  byte[] bytes() {
    if (rejection != null) {
      throw rejection;
    }
    if (size < bytes.length) {
      resize(size);
    }
    return bytes;
  }
}
