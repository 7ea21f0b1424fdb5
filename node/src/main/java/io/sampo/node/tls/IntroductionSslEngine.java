package io.sampo.node.tls;

import io.sampo.cluster.wire.ControlPortGuard;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;

/**
 * The SSLEngine wrappers that start a Pekko remoting connection with the introduction of {@link
 * ControlPortGuard}: {@link #MARK}, its length in two bytes, and its bytes. A refusal closes the
 * connection, so that Pekko resolves the name again.
 */
public final class IntroductionSslEngine {
  /** The first byte. No Pekko frame, TLS record or API key handshake starts with it. */
  private static final byte MARK = 'I';

  /** The size limit of an introduction; a host name has at most 253 bytes. */
  private static final int MAX_BYTES = 1 << 10;

  private IntroductionSslEngine() {}

  /** Adds the introduction to an outgoing connection. */
  public static SSLEngine connecting(
      ControlPortGuard guard, String host, int port, SSLEngine inner) {
    return new Sender(guard.introduce(host, port), inner);
  }

  /** Adds the check of the introduction to an incoming connection. */
  public static SSLEngine accepting(ControlPortGuard guard, SSLEngine inner) {
    return new Receiver(guard, inner);
  }

  private static final class Sender extends PreambleSslEngine {
    private final byte[] introduction;
    private boolean sent;

    Sender(byte[] introduction, SSLEngine inner) {
      super(inner);
      this.introduction = introduction;
    }

    @Override
    Step step() {
      return sent ? Step.DONE : Step.WRITE;
    }

    @Override
    void write(ByteBuffer to) {
      to.put(MARK).putShort((short) introduction.length).put(introduction);
      sent = true;
    }

    @Override
    void read(ByteBuffer from) {
      throw new IllegalStateException("an introduction has no reply");
    }

    @Override
    boolean mayContinue() {
      return true;
    }
  }

  private static final class Receiver extends PreambleSslEngine {
    private final ControlPortGuard guard;
    private final ByteBuffer head = ByteBuffer.allocate(1 + Short.BYTES);
    private final ByteBuffer body = ByteBuffer.allocate(MAX_BYTES);
    private boolean decided;
    private boolean admitted;

    Receiver(ControlPortGuard guard, SSLEngine inner) {
      super(inner);
      this.guard = guard;
    }

    @Override
    Step step() {
      return decided ? Step.DONE : Step.READ;
    }

    @Override
    void write(ByteBuffer to) {
      throw new IllegalStateException("an introduction has no reply");
    }

    @Override
    void read(ByteBuffer from) {
      if (head.position() == 0 && from.hasRemaining() && from.get(from.position()) != MARK) {
        guard.refuseUnintroduced();
        decide(false);
        return;
      }
      transfer(from, head);
      if (head.hasRemaining()) {
        return;
      }
      int length = Short.toUnsignedInt(head.getShort(1));
      if (length > MAX_BYTES) {
        decide(false);
        return;
      }
      transfer(from, body.limit(length));
      if (!body.hasRemaining()) {
        var introduction = new byte[length];
        body.get(0, introduction);
        decide(guard.admits(introduction));
      }
    }

    private void decide(boolean admit) {
      decided = true;
      admitted = admit;
    }

    @Override
    boolean mayContinue() {
      return admitted;
    }
  }
}
