package io.sampo.cluster.wire;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * The unit of transmission between peers: a message, or one part of a large message.
 *
 * @param service the code of the {@link PeerRpcService}; in a connection's first frame (the
 *     greeting), the version of the frame layout
 * @param number the correlation id, which the response and all parts repeat; in a greeting and its
 *     reply, the sender's {@link PeerProtocolVersions} version
 * @param part the zero-based index of this part
 * @param content the body, whose position must not be changed; may be a mapped file
 */
record Frame(Kind kind, byte service, long number, int part, int parts, ByteBuffer content) {
  /** The size of the header: kind, service, number, part and parts, big-endian. */
  static final int HEAD_BYTES = 1 + 1 + Long.BYTES + 2 * Integer.BYTES;

  /** The size of the length prefix and the header together. */
  static final int START_BYTES = Integer.BYTES + HEAD_BYTES;

  private static final byte[] NOTHING = new byte[0];

  /** The frame type. Each type's one-letter code is part of the wire format. */
  enum Kind {
    /** The first frame of a connection, with the initiator's address. */
    GREETING('g'),
    /** A one-way message. */
    MESSAGE('m'),
    /** A request. */
    QUESTION('q'),
    /** A successful response. */
    ANSWER('a'),
    /** An error response, with the reason in UTF-8. */
    FAILURE('f'),
    /** A keep-alive request. */
    PROBE('p'),
    /** The response to a keep-alive request or to the first frame of a connection. */
    ECHO('e'),
    /** An HMAC that proves knowledge of the API key in response to a handshake challenge. */
    PROOF('k'),
    /** The sender's {@link Hello}. */
    HELLO('h');

    private final byte letter;

    Kind(char letter) {
      this.letter = (byte) letter;
    }

    static Kind of(byte letter) {
      for (var kind : values()) {
        if (kind.letter == letter) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown frame " + letter);
    }
  }

  Frame {
    if (part < 0 || part >= parts) {
      throw new IllegalArgumentException("no part " + part + " of " + parts);
    }
  }

  Frame(Kind kind, byte service, long number, int part, int parts, byte[] body) {
    this(kind, service, number, part, parts, ByteBuffer.wrap(body));
  }

  /** Returns the content as an array, without a copy if possible. */
  byte[] body() {
    return array(content);
  }

  /**
   * Returns the buffer's remaining bytes as an array. If they cover the whole backing array, that
   * array is returned without a copy.
   */
  static byte[] array(ByteBuffer content) {
    if (content.hasArray()
        && content.arrayOffset() == 0
        && content.array().length == content.remaining()) {
      return content.array();
    }
    var copy = new byte[content.remaining()];
    content.duplicate().get(copy);
    return copy;
  }

  static Frame probe() {
    return new Frame(Kind.PROBE, (byte) 0, 0, 0, 1, NOTHING);
  }

  /** Returns the response to a connection's first frame or to a keep-alive request. */
  static Frame echo() {
    return echo(NOTHING);
  }

  /** Returns the reply to a connection's first frame, with an authentication challenge. */
  static Frame echo(byte[] challenge) {
    return new Frame(Kind.ECHO, (byte) 0, PeerProtocolVersions.CURRENT, 0, 1, challenge);
  }

  static Frame proof(byte[] body) {
    return new Frame(Kind.PROOF, (byte) 0, 0, 0, 1, body);
  }

  /** Returns the initiator's Hello, which names the member that it wants. */
  static Frame hello(Hello own, long wanted) {
    return new Frame(Kind.HELLO, (byte) 0, wanted, 0, 1, own.toBytes());
  }

  /** Returns the acceptor's Hello, which has its verdict in the place of the service. */
  static Frame hello(Hello own, Verdict verdict) {
    return new Frame(Kind.HELLO, verdict.code(), 0, 0, 1, own.toBytes());
  }

  /** Returns a frame with this header and another body. */
  Frame with(ByteBuffer body) {
    return new Frame(kind, service, number, part, parts, body);
  }

  int bytes() {
    return HEAD_BYTES + content.remaining();
  }

  /** Encodes the frame: one buffer with the length and header, and one with the body. */
  ByteBuffer[] toBuffers() {
    var start =
        ByteBuffer.allocate(START_BYTES)
            .putInt(bytes())
            .put(kind.letter)
            .put(service)
            .putLong(number)
            .putInt(part)
            .putInt(parts)
            .flip();
    return new ByteBuffer[] {start, content.duplicate()};
  }

  /**
   * Decodes the length and header into a frame whose body is still to be filled.
   *
   * @param places returns the caller's buffer for a response by correlation id; empty = allocate
   *     one
   * @param maxNewBytes the size limit of a new buffer, even if the body is longer
   * @throws IllegalArgumentException if the header is invalid
   */
  static Frame decodeHeader(
      ByteBuffer start, LongFunction<Optional<ByteBuffer>> places, long maxNewBytes) {
    int bodyBytes = start.getInt() - HEAD_BYTES;
    var kind = Kind.of(start.get());
    byte service = start.get();
    long number = start.getLong();
    int part = start.getInt();
    int parts = start.getInt();
    var place =
        kind == Kind.ANSWER && parts == 1 ? places.apply(number) : Optional.<ByteBuffer>empty();
    var content =
        place
            .filter(room -> room.capacity() >= bodyBytes)
            .map(room -> room.slice(0, bodyBytes))
            .orElseGet(() -> ByteBuffer.allocate((int) Math.min(bodyBytes, maxNewBytes)));
    return new Frame(kind, service, number, part, parts, content);
  }

  /**
   * Splits a message into frames. The traffic class {@code lane} determines the maximum frame size.
   */
  static List<Frame> parts(
      Frame.Kind kind, byte service, PeerRpcService.Lane lane, long number, ByteBuffer body) {
    int size = lane.partBytes();
    int parts = Math.max(1, Math.ceilDiv(body.remaining(), size));
    if (parts == 1) {
      return List.of(new Frame(kind, service, number, 0, 1, body));
    }
    return IntStream.range(0, parts)
        .mapToObj(part ->
            new Frame(
                kind,
                service,
                number,
                part,
                parts,
                body.slice(
                    body.position() + part * size, Math.min(size, body.remaining() - part * size))))
        .toList();
  }
}
