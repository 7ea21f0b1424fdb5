package io.sampo.node.tls;

import static io.sampo.node.tls.ControlPortSslEngine.transfer;

import io.sampo.cluster.wire.PeerApiKeys;
import io.sampo.cluster.wire.PeerApiKeys.Purpose;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import java.nio.ByteBuffer;

/**
 * Authenticates a Pekko remoting connection with the API key.
 *
 * <p>The client sends {@link #HELLO}, the server replies with a nonce, and the client sends proof
 * that it knows the key. A client that starts with anything else may not have the key yet, and is
 * accepted until the key is enforced. The server is not authenticated: it sends no messages, and
 * its address comes from an authenticated heartbeat.
 */
final class ApiKeyHandshake implements Preamble {
  /** First byte of the API key handshake. No Pekko frame or TLS record starts with it. */
  private static final byte HELLO = 'S';

  private enum Stage {
    SEND_HELLO,
    READ_NONCE,
    SEND_PROOF,
    READ_HELLO,
    SEND_NONCE,
    READ_PROOF,
    DONE
  }

  private final PeerAuthenticationPolicy auth;
  private final ByteBuffer nonce = ByteBuffer.allocate(PeerApiKeys.NONCE_BYTES);
  private final ByteBuffer proof = ByteBuffer.allocate(PeerApiKeys.PROOF_BYTES);
  private Stage stage;
  private boolean trusted;

  ApiKeyHandshake(PeerAuthenticationPolicy auth, boolean isClient) {
    this.auth = auth;
    stage = isClient ? Stage.SEND_HELLO : Stage.READ_HELLO;
    trusted = isClient;
  }

  @Override
  public Step step() {
    return switch (stage) {
      case SEND_HELLO, SEND_NONCE, SEND_PROOF -> Step.WRITE;
      case READ_HELLO, READ_NONCE, READ_PROOF -> Step.READ;
      case DONE -> Step.DONE;
    };
  }

  @Override
  public void write(ByteBuffer to) {
    switch (stage) {
      case SEND_HELLO -> {
        to.put(HELLO);
        stage = Stage.READ_NONCE;
      }
      case SEND_NONCE -> {
        to.put(nonce.put(PeerApiKeys.nonce()).array());
        stage = Stage.READ_PROOF;
      }
      case SEND_PROOF -> {
        to.put(auth.keys().prove(Purpose.CONTROL, nonce.array()));
        stage = Stage.DONE;
      }
      case READ_HELLO, READ_NONCE, READ_PROOF, DONE -> {}
    }
  }

  @Override
  public void read(ByteBuffer from) {
    switch (stage) {
      case READ_HELLO -> readHello(from);
      case READ_NONCE -> {
        transfer(from, nonce);
        stage = nonce.hasRemaining() ? stage : Stage.SEND_PROOF;
      }
      case READ_PROOF -> readProof(from);
      case SEND_HELLO, SEND_NONCE, SEND_PROOF, DONE -> {}
    }
  }

  @Override
  public boolean mayContinue() {
    if (!trusted && auth.isEnforced()) {
      auth.warn("Closed a connection to the control port that has not proved the API key");
      return false;
    }
    return true;
  }

  private void readHello(ByteBuffer from) {
    if (!from.hasRemaining()) {
      return;
    }
    if (from.get(from.position()) == HELLO) {
      from.get();
      stage = Stage.SEND_NONCE;
    } else {
      stage = Stage.DONE;
    }
  }

  private void readProof(ByteBuffer from) {
    transfer(from, proof);
    if (!proof.hasRemaining()) {
      trusted = auth.keys().verify(Purpose.CONTROL, nonce.array(), proof.array());
      stage = Stage.DONE;
    }
  }
}
