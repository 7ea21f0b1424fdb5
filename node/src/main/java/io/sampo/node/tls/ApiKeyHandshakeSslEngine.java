package io.sampo.node.tls;

import io.sampo.cluster.wire.PeerApiKeys;
import io.sampo.cluster.wire.PeerApiKeys.Purpose;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * An SSLEngine wrapper that authenticates a Pekko remoting connection with the API key before it
 * passes any bytes to the wrapped engine.
 *
 * <p>The client sends {@link #HELLO}, the server replies with a nonce, and the client sends proof
 * that it knows the key. A client that starts with anything else is assumed to run an older
 * release, and is accepted until the key is enforced. The server is not authenticated: it sends no
 * messages, and its address comes from an authenticated heartbeat.
 */
public final class ApiKeyHandshakeSslEngine extends PekkoSslEngineBase {
  /** First byte of the API key handshake. No Pekko frame or TLS record starts with it. */
  private static final byte HELLO = 'S';

  private enum Stage {
    SEND_HELLO,
    READ_NONCE,
    SEND_PROOF,
    READ_HELLO,
    SEND_NONCE,
    READ_PROOF,
    DONE,
    CLOSED
  }

  private final PeerAuthenticationPolicy auth;
  private final SSLEngine inner;
  private final ByteBuffer nonce = ByteBuffer.allocate(PeerApiKeys.NONCE_BYTES);
  private final ByteBuffer proof = ByteBuffer.allocate(PeerApiKeys.PROOF_BYTES);
  private Stage stage;
  private boolean trusted;

  private ApiKeyHandshakeSslEngine(PeerAuthenticationPolicy auth, SSLEngine inner, Stage first) {
    this.auth = auth;
    this.inner = inner;
    this.stage = first;
    this.trusted = first == Stage.SEND_HELLO;
  }

  /** Adds the API key handshake to an outgoing connection, once all peers support it. */
  public static SSLEngine connecting(PeerAuthenticationPolicy auth, SSLEngine inner) {
    return auth.clusterAuthenticates()
        ? new ApiKeyHandshakeSslEngine(auth, inner, Stage.SEND_HELLO)
        : inner;
  }

  /** Adds the API key handshake to an incoming connection. */
  public static SSLEngine accepting(PeerAuthenticationPolicy auth, SSLEngine inner) {
    return new ApiKeyHandshakeSslEngine(auth, inner, Stage.READ_HELLO);
  }

  @Override
  SSLEngineResult wrapOne(ByteBuffer from, ByteBuffer to) throws SSLException {
    int before = to.position();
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
      case DONE -> {
        return inner.wrap(from, to);
      }
      case READ_HELLO, READ_NONCE, READ_PROOF, CLOSED -> {}
    }
    return result(0, to.position() - before);
  }

  @Override
  SSLEngineResult unwrapOne(ByteBuffer from, ByteBuffer to) throws SSLException {
    int before = from.position();
    switch (stage) {
      case READ_HELLO -> readHello(from);
      case READ_NONCE -> {
        transfer(from, nonce);
        stage = nonce.hasRemaining() ? stage : Stage.SEND_PROOF;
      }
      case READ_PROOF -> readProof(from);
      case SEND_HELLO, SEND_NONCE, SEND_PROOF, DONE, CLOSED -> {}
    }
    if (stage != Stage.DONE) {
      return result(from.position() - before, 0);
    }
    if (!trusted && auth.isEnforced()) {
      auth.warn("Closed a connection to the control port that has not proved the API key");
      stage = Stage.CLOSED;
      return result(0, 0);
    }
    return inner.unwrap(from, to);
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

  private SSLEngineResult result(int consumed, int produced) {
    var status = stage == Stage.CLOSED ? Status.CLOSED : Status.OK;
    return new SSLEngineResult(status, getHandshakeStatus(), consumed, produced);
  }

  @Override
  public void beginHandshake() throws SSLException {
    inner.beginHandshake();
  }

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return switch (stage) {
      case SEND_HELLO, SEND_NONCE, SEND_PROOF -> HandshakeStatus.NEED_WRAP;
      case READ_HELLO, READ_NONCE, READ_PROOF -> HandshakeStatus.NEED_UNWRAP;
      case DONE -> inner.getHandshakeStatus();
      case CLOSED -> HandshakeStatus.NOT_HANDSHAKING;
    };
  }

  @Override
  public @Nullable Runnable getDelegatedTask() {
    return stage == Stage.DONE ? inner.getDelegatedTask() : null;
  }

  @Override
  public @Nullable SSLSession getSession() {
    return inner.getSession();
  }

  @Override
  public void closeInbound() throws SSLException {
    if (stage == Stage.DONE) {
      inner.closeInbound();
    } else {
      stage = Stage.CLOSED;
    }
  }

  @Override
  public boolean isInboundDone() {
    return stage == Stage.CLOSED || inner.isInboundDone();
  }

  @Override
  public void closeOutbound() {
    if (stage == Stage.DONE) {
      inner.closeOutbound();
    } else {
      stage = Stage.CLOSED;
    }
  }

  @Override
  public boolean isOutboundDone() {
    return stage == Stage.CLOSED || inner.isOutboundDone();
  }
}
