package io.sampo.node.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** An SSLEngine that does not encrypt. It lets Pekko's TLS transport run over plain TCP. */
public final class PlaintextSslEngine extends PekkoSslEngineBase {
  private boolean handshakeReported;
  private boolean closed;

  @Override
  SSLEngineResult wrapOne(ByteBuffer from, ByteBuffer to) {
    return copy(from, to);
  }

  @Override
  SSLEngineResult unwrapOne(ByteBuffer from, ByteBuffer to) {
    return from.hasRemaining() && !to.hasRemaining()
        ? new SSLEngineResult(Status.BUFFER_OVERFLOW, getHandshakeStatus(), 0, 0)
        : copy(from, to);
  }

  /**
   * Copies bytes without encryption. The first call reports that the handshake has finished,
   * because Pekko waits for that status.
   */
  private SSLEngineResult copy(ByteBuffer from, ByteBuffer to) {
    if (closed) {
      return new SSLEngineResult(Status.CLOSED, HandshakeStatus.NOT_HANDSHAKING, 0, 0);
    }
    var status = handshakeReported ? HandshakeStatus.NOT_HANDSHAKING : HandshakeStatus.FINISHED;
    handshakeReported = true;
    int bytes = transfer(from, to);
    return new SSLEngineResult(Status.OK, status, bytes, bytes);
  }

  @Override
  public void beginHandshake() {}

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return handshakeReported || closed
        ? HandshakeStatus.NOT_HANDSHAKING
        : HandshakeStatus.NEED_WRAP;
  }

  @Override
  public @Nullable Runnable getDelegatedTask() {
    return null;
  }

  @Override
  public @Nullable SSLSession getSession() {
    return null;
  }

  @Override
  public void closeInbound() {
    closed = true;
  }

  @Override
  public boolean isInboundDone() {
    return closed;
  }

  @Override
  public void closeOutbound() {
    closed = true;
  }

  @Override
  public boolean isOutboundDone() {
    return closed;
  }
}
