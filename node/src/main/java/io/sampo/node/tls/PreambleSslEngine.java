package io.sampo.node.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** An SSLEngine wrapper that exchanges some bytes of its own before the wrapped engine gets any. */
abstract class PreambleSslEngine extends PekkoSslEngineBase {
  /** What the preamble needs next. */
  enum Step {
    WRITE,
    READ,
    DONE
  }

  private final SSLEngine inner;
  private boolean closed;

  PreambleSslEngine(SSLEngine inner) {
    this.inner = inner;
  }

  abstract Step step();

  abstract void write(ByteBuffer to);

  abstract void read(ByteBuffer from);

  /** Returns false to close the connection. It is asked before each read after the preamble. */
  abstract boolean mayContinue();

  private boolean isDone() {
    return !closed && step() == Step.DONE;
  }

  @Override
  final SSLEngineResult wrapOne(ByteBuffer from, ByteBuffer to) throws SSLException {
    if (isDone()) {
      return inner.wrap(from, to);
    }
    int before = to.position();
    if (!closed && step() == Step.WRITE) {
      write(to);
    }
    return result(0, to.position() - before);
  }

  @Override
  final SSLEngineResult unwrapOne(ByteBuffer from, ByteBuffer to) throws SSLException {
    int before = from.position();
    if (!closed && step() == Step.READ) {
      read(from);
    }
    if (isDone() && !mayContinue()) {
      closed = true;
    }
    return isDone() ? inner.unwrap(from, to) : result(from.position() - before, 0);
  }

  private SSLEngineResult result(int consumed, int produced) {
    var status = closed ? Status.CLOSED : Status.OK;
    return new SSLEngineResult(status, getHandshakeStatus(), consumed, produced);
  }

  @Override
  public final void beginHandshake() throws SSLException {
    inner.beginHandshake();
  }

  @Override
  public final HandshakeStatus getHandshakeStatus() {
    if (closed) {
      return HandshakeStatus.NOT_HANDSHAKING;
    }
    return switch (step()) {
      case WRITE -> HandshakeStatus.NEED_WRAP;
      case READ -> HandshakeStatus.NEED_UNWRAP;
      case DONE -> inner.getHandshakeStatus();
    };
  }

  @Override
  public final @Nullable Runnable getDelegatedTask() {
    return isDone() ? inner.getDelegatedTask() : null;
  }

  @Override
  public final @Nullable SSLSession getSession() {
    return inner.getSession();
  }

  @Override
  public final void closeInbound() throws SSLException {
    if (isDone()) {
      inner.closeInbound();
    } else {
      closed = true;
    }
  }

  @Override
  public final boolean isInboundDone() {
    return closed || inner.isInboundDone();
  }

  @Override
  public final void closeOutbound() {
    if (isDone()) {
      inner.closeOutbound();
    } else {
      closed = true;
    }
  }

  @Override
  public final boolean isOutboundDone() {
    return closed || inner.isOutboundDone();
  }
}
