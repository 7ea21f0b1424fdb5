package io.sampo.node.tls;

import static io.sampo.node.tls.ControlPortSslEngine.transfer;

import io.sampo.cluster.wire.ControlPortGuard;
import java.nio.ByteBuffer;

/**
 * The preambles that start a Pekko remoting connection with the introduction of {@link
 * ControlPortGuard}: {@link #MARK}, its length in two bytes, and its bytes. A refusal closes the
 * connection, so that Pekko resolves the name again.
 */
final class Introduction {
  /** The first byte. No Pekko frame, TLS record or API key handshake starts with it. */
  private static final byte MARK = 'I';

  /** The size limit of an introduction; a host name has at most 253 bytes. */
  private static final int MAX_BYTES = 1 << 10;

  private Introduction() {}

  static final class Sender implements Preamble {
    private final byte[] introduction;
    private boolean sent;

    Sender(byte[] introduction) {
      this.introduction = introduction;
    }

    @Override
    public Step step() {
      return sent ? Step.DONE : Step.WRITE;
    }

    @Override
    public void write(ByteBuffer to) {
      to.put(MARK).putShort((short) introduction.length).put(introduction);
      sent = true;
    }

    @Override
    public boolean mayContinue() {
      return true;
    }
  }

  static final class Receiver implements Preamble {
    private final ControlPortGuard guard;
    private final ByteBuffer head = ByteBuffer.allocate(1 + Short.BYTES);
    private final ByteBuffer body = ByteBuffer.allocate(MAX_BYTES);
    private boolean decided;
    private boolean admitted;

    Receiver(ControlPortGuard guard) {
      this.guard = guard;
    }

    @Override
    public Step step() {
      return decided ? Step.DONE : Step.READ;
    }

    @Override
    public void read(ByteBuffer from) {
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
    public boolean mayContinue() {
      return admitted;
    }
  }
}
