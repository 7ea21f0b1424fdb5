package io.sampo.cluster.wire;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * What travels between peers: a message, or a part of one that is too large for one frame.
 *
 * @param service code of the service it is for, of a greeting the lane; 0 in answers
 * @param number chosen by who asks, repeated in the answer; also tells the parts of messages apart;
 *     of a greeting and an echo the {@link Protocol} that the sender understands
 * @param part counts from 0
 * @param content all of it, which nobody consumes; may be a mapped file
 */
record Frame(Kind kind, byte service, long number, int part, int parts, ByteBuffer content) {
  /** What stands before the body: kind, service, number, part, parts; big-endian. */
  static final int HEAD_BYTES = 1 + 1 + Long.BYTES + 2 * Integer.BYTES;

  /** The length of the rest, and the head. */
  static final int START_BYTES = Integer.BYTES + HEAD_BYTES;

  private static final byte[] NOTHING = new byte[0];

  /** What a message is. The letters are part of the format. */
  enum Kind {
    /** The first of a connection: who made it. */
    GREETING('g'),
    /** Needs no answer. */
    MESSAGE('m'),
    /** Wants one. */
    QUESTION('q'),
    /** Is one. */
    ANSWER('a'),
    /** Says that there is none, and why, as UTF-8. */
    FAILURE('f'),
    /** Asks whether the connection still leads anywhere. */
    PROBE('p'),
    /** It does; also the answer to a greeting. */
    ECHO('e'),
    /** Responds to a challenge, see {@link Handshake}. */
    PROOF('k');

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

  /** The content; where it is a whole array, that very one. */
  byte[] body() {
    return array(content);
  }

  /** What remains in a buffer, copied only where it is not a whole array. */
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

  /** Asks for an echo. */
  static Frame probe() {
    return new Frame(Kind.PROBE, (byte) 0, 0, 0, 1, NOTHING);
  }

  /** Answers a greeting or a probe. */
  static Frame echo() {
    return echo(NOTHING);
  }

  /** Answers a greeting with a challenge. */
  static Frame echo(byte[] challenge) {
    return new Frame(Kind.ECHO, (byte) 0, Protocol.CURRENT, 0, 1, challenge);
  }

  static Frame proof(byte[] body) {
    return new Frame(Kind.PROOF, (byte) 0, 0, 0, 1, body);
  }

  /** The same head with another body. */
  Frame with(ByteBuffer body) {
    return new Frame(kind, service, number, part, parts, body);
  }

  int bytes() {
    return HEAD_BYTES + content.remaining();
  }

  /** As {@link #begun} reads it, and the body behind that. */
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
   * Reads the start, length and head; the body has yet to be filled.
   *
   * @param places where the answer of that number is wanted; empty = in a new array
   * @param maxNewBytes a new array is no longer than this, even if the body is
   * @throws IllegalArgumentException where it is none
   */
  static Frame begun(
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

  /** A message in frames that are as large as its lane allows. */
  static List<Frame> parts(
      Frame.Kind kind, byte service, Service.Lane lane, long number, ByteBuffer body) {
    int size = lane.partBytes();
    int parts = Math.max(1, Math.ceilDiv(body.remaining(), size));
    if (parts == 1) {
      return List.of(new Frame(kind, service, number, 0, 1, body));
    }
    return IntStream.range(0, parts)
        .mapToObj(
            part ->
                new Frame(
                    kind,
                    service,
                    number,
                    part,
                    parts,
                    body.slice(
                        body.position() + part * size,
                        Math.min(size, body.remaining() - part * size))))
        .toList();
  }
}
