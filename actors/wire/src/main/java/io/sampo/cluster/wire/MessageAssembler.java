package io.sampo.cluster.wire;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reassembles the messages of one connection that arrive in several frames. If too many messages or
 * bytes are incomplete, the oldest message is dropped as if it had been lost. Only received bytes
 * take memory. Not thread-safe.
 */
final class MessageAssembler {
  /** The maximum number of partly received messages. Normal traffic stays far below it. */
  private static final int MAX_MESSAGES = 256;

  /** The heap overhead of one part, in addition to its body. */
  static final int PART_BYTES = 64;

  private final long maxBytes;
  private final Map<Key, Parts> open = new LinkedHashMap<>();
  private long bytes;

  private record Key(Frame.Kind kind, long number) {}

  private static final class Parts {
    final TreeMap<Integer, byte[]> bodies = new TreeMap<>();
    final int all;
    int bodyBytes;

    Parts(int all) {
      this.all = all;
    }

    /** Adds a part; returns false for a duplicate. */
    boolean add(int part, byte[] body) {
      if (bodies.putIfAbsent(part, body) != null) {
        return false;
      }
      bodyBytes += body.length;
      return true;
    }

    long bytes() {
      return bodyBytes + (long) bodies.size() * PART_BYTES;
    }

    ByteBuffer joined() {
      var whole = ByteBuffer.allocate(bodyBytes);
      bodies.values().forEach(whole::put);
      return whole.flip();
    }
  }

  MessageAssembler(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds a frame, and returns the whole body if that completes its message. */
  Optional<ByteBuffer> add(Frame frame) {
    if (frame.parts() == 1) {
      return Optional.of(frame.content());
    }
    var key = new Key(frame.kind(), frame.number());
    var parts = open.computeIfAbsent(key, _ -> new Parts(frame.parts()));
    if (frame.parts() != parts.all || !parts.add(frame.part(), frame.body())) {
      return Optional.empty();
    }
    bytes += frame.body().length + PART_BYTES;
    if (parts.bodies.size() == parts.all) {
      close(key);
      return Optional.of(parts.joined());
    }
    while (open.size() > MAX_MESSAGES || bytes > maxBytes) {
      close(open.keySet().iterator().next());
    }
    return Optional.empty();
  }

  private void close(Key key) {
    var parts = open.remove(key);
    if (parts != null) {
      bytes -= parts.bytes();
    }
  }
}
