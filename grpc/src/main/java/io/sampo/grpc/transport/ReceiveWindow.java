package io.sampo.grpc.transport;

/**
 * The flow control window of a stream or connection. Each of its bytes is granted to the client,
 * buffered, or free to be granted again. Not thread-safe.
 */
final class ReceiveWindow {
  /** What RFC 9113 lets a client send before the first WINDOW_UPDATE. */
  private static final int INITIAL_BYTES = 65_535;

  private int grantedBytes = INITIAL_BYTES;
  private int freeBytes;

  ReceiveWindow(int sizeBytes) {
    freeBytes = sizeBytes - INITIAL_BYTES;
  }

  void receive(int bytes) {
    if (bytes > grantedBytes) {
      throw Http2Error.FLOW_CONTROL_ERROR.toException("The data exceeds the flow control window");
    }
    grantedBytes -= bytes;
  }

  /** Frees received bytes that have been read or discarded. */
  void release(int bytes) {
    freeBytes += bytes;
  }

  /** Returns the increment to send, or 0 while it would not even double the client's window. */
  int grant() {
    int increment = freeBytes >= grantedBytes ? freeBytes : 0;
    grantedBytes += increment;
    freeBytes -= increment;
    return increment;
  }
}
