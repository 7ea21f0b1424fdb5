package io.sampo.node.tls;

import io.sampo.cluster.wire.ControlPortGuard;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.node.tls.Preamble.Step;
import java.nio.ByteBuffer;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Runs a Pekko remoting connection: the {@link Introduction}, then the {@link ApiKeyHandshake} if
 * there is a key, and then TLS or plain TCP. A custom engine is the only way to intercept the bytes
 * of such a connection. It supports only what Pekko's transport uses: one buffer per call, and no
 * TLS settings.
 */
public final class ControlPortSslEngine extends SSLEngine {
  private final List<Preamble> preambles;

  /** Takes over after the preambles; {@code null} for plain TCP. */
  private final @Nullable SSLEngine tls;

  private boolean handshakeReported;
  private boolean closed;

  private ControlPortSslEngine(@Nullable SSLEngine tls, Preamble... preambles) {
    this.tls = tls;
    this.preambles = List.of(preambles);
  }

  /** Creates the engine of an incoming connection. */
  public static SSLEngine accepting(
      ControlPortGuard guard, PeerAuthenticationPolicy auth, @Nullable SSLEngine tls) {
    var introduction = new Introduction.Receiver(guard);
    return auth.keys().isEmpty()
        ? new ControlPortSslEngine(tls, introduction)
        : new ControlPortSslEngine(tls, introduction, new ApiKeyHandshake(auth, false));
  }

  /** Creates the engine of an outgoing connection, which proves the key once all peers have it. */
  public static SSLEngine connecting(
      byte[] introduction, PeerAuthenticationPolicy auth, @Nullable SSLEngine tls) {
    var sender = new Introduction.Sender(introduction);
    return auth.keys().isEmpty() || !auth.clusterAuthenticates()
        ? new ControlPortSslEngine(tls, sender)
        : new ControlPortSslEngine(tls, sender, new ApiKeyHandshake(auth, true));
  }

  /** Copies as many bytes as fit from {@code from} to {@code to}, and returns the number copied. */
  static int transfer(ByteBuffer from, ByteBuffer to) {
    int bytes = Math.min(from.remaining(), to.remaining());
    to.put(from.slice(from.position(), bytes));
    from.position(from.position() + bytes);
    return bytes;
  }

  /** Returns the first preamble that is not done. */
  private @Nullable Preamble pending() {
    for (var preamble : preambles) {
      if (preamble.step() != Step.DONE) {
        return preamble;
      }
    }
    return null;
  }

  private boolean isEstablished() {
    return !closed && pending() == null;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to)
      throws SSLException {
    if (isEstablished()) {
      return tls == null ? copy(from[offset], to) : tls.wrap(from[offset], to);
    }
    int before = to.position();
    var preamble = pending();
    if (!closed && preamble != null && preamble.step() == Step.WRITE) {
      preamble.write(to);
    }
    return result(0, to.position() - before);
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length)
      throws SSLException {
    int before = from.position();
    for (var preamble : preambles) {
      if (!closed && preamble.step() == Step.READ) {
        preamble.read(from);
      }
      boolean isDone = preamble.step() == Step.DONE;
      closed = closed || (isDone && !preamble.mayContinue());
      if (closed || !isDone) {
        return result(from.position() - before, 0);
      }
    }
    if (tls != null) {
      return tls.unwrap(from, to[offset]);
    }
    return from.hasRemaining() && !to[offset].hasRemaining()
        ? new SSLEngineResult(Status.BUFFER_OVERFLOW, getHandshakeStatus(), 0, 0)
        : copy(from, to[offset]);
  }

  /**
   * Copies bytes without encryption. The first call reports that the handshake has finished,
   * because Pekko waits for that status.
   */
  private SSLEngineResult copy(ByteBuffer from, ByteBuffer to) {
    var status = handshakeReported ? HandshakeStatus.NOT_HANDSHAKING : HandshakeStatus.FINISHED;
    handshakeReported = true;
    int bytes = transfer(from, to);
    return new SSLEngineResult(Status.OK, status, bytes, bytes);
  }

  private SSLEngineResult result(int consumed, int produced) {
    var status = closed ? Status.CLOSED : Status.OK;
    return new SSLEngineResult(status, getHandshakeStatus(), consumed, produced);
  }

  @Override
  public void beginHandshake() throws SSLException {
    if (tls != null) {
      tls.beginHandshake();
    }
  }

  @Override
  public HandshakeStatus getHandshakeStatus() {
    if (closed) {
      return HandshakeStatus.NOT_HANDSHAKING;
    }
    var preamble = pending();
    if (preamble != null) {
      return preamble.step() == Step.WRITE
          ? HandshakeStatus.NEED_WRAP
          : HandshakeStatus.NEED_UNWRAP;
    }
    if (tls != null) {
      return tls.getHandshakeStatus();
    }
    return handshakeReported ? HandshakeStatus.NOT_HANDSHAKING : HandshakeStatus.NEED_WRAP;
  }

  @Override
  public @Nullable Runnable getDelegatedTask() {
    return tls != null && isEstablished() ? tls.getDelegatedTask() : null;
  }

  @Override
  public @Nullable SSLSession getSession() {
    return tls == null ? null : tls.getSession();
  }

  @Override
  public void closeInbound() throws SSLException {
    if (tls != null && isEstablished()) {
      tls.closeInbound();
    } else {
      closed = true;
    }
  }

  @Override
  public boolean isInboundDone() {
    return closed || (tls != null && tls.isInboundDone());
  }

  @Override
  public void closeOutbound() {
    if (tls != null && isEstablished()) {
      tls.closeOutbound();
    } else {
      closed = true;
    }
  }

  @Override
  public boolean isOutboundDone() {
    return closed || (tls != null && tls.isOutboundDone());
  }

  @Override
  public String[] getSupportedCipherSuites() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String[] getEnabledCipherSuites() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void setEnabledCipherSuites(String[] suites) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String[] getSupportedProtocols() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String[] getEnabledProtocols() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void setEnabledProtocols(String[] protocols) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void setUseClientMode(boolean mode) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean getUseClientMode() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void setNeedClientAuth(boolean need) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean getNeedClientAuth() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void setWantClientAuth(boolean want) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean getWantClientAuth() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void setEnableSessionCreation(boolean flag) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean getEnableSessionCreation() {
    throw new UnsupportedOperationException();
  }
}
