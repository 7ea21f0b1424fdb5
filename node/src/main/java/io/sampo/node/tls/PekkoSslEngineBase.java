package io.sampo.node.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * A base class for custom {@link SSLEngine} implementations. It supports only what Pekko's
 * transport uses: one buffer per call, and no TLS settings. A custom engine is the only way to
 * intercept the bytes of a Pekko remoting connection.
 */
abstract class PekkoSslEngineBase extends SSLEngine {
  abstract SSLEngineResult wrapOne(ByteBuffer from, ByteBuffer to) throws SSLException;

  abstract SSLEngineResult unwrapOne(ByteBuffer from, ByteBuffer to) throws SSLException;

  /** Copies as many bytes as fit from {@code from} to {@code to}, and returns the number copied. */
  static int transfer(ByteBuffer from, ByteBuffer to) {
    int bytes = Math.min(from.remaining(), to.remaining());
    to.put(from.slice(from.position(), bytes));
    from.position(from.position() + bytes);
    return bytes;
  }

  @Override
  public final SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to)
      throws SSLException {
    return wrapOne(from[offset], to);
  }

  @Override
  public final SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length)
      throws SSLException {
    return unwrapOne(from, to[offset]);
  }

  @Override
  public final String[] getSupportedCipherSuites() {
    throw new UnsupportedOperationException();
  }

  @Override
  public final String[] getEnabledCipherSuites() {
    throw new UnsupportedOperationException();
  }

  @Override
  public final void setEnabledCipherSuites(String[] suites) {
    throw new UnsupportedOperationException();
  }

  @Override
  public final String[] getSupportedProtocols() {
    throw new UnsupportedOperationException();
  }

  @Override
  public final String[] getEnabledProtocols() {
    throw new UnsupportedOperationException();
  }

  @Override
  public final void setEnabledProtocols(String[] protocols) {
    throw new UnsupportedOperationException();
  }

  @Override
  public final void setUseClientMode(boolean mode) {
    throw new UnsupportedOperationException();
  }

  @Override
  public final boolean getUseClientMode() {
    throw new UnsupportedOperationException();
  }

  @Override
  public final void setNeedClientAuth(boolean need) {
    throw new UnsupportedOperationException();
  }

  @Override
  public final boolean getNeedClientAuth() {
    throw new UnsupportedOperationException();
  }

  @Override
  public final void setWantClientAuth(boolean want) {
    throw new UnsupportedOperationException();
  }

  @Override
  public final boolean getWantClientAuth() {
    throw new UnsupportedOperationException();
  }

  @Override
  public final void setEnableSessionCreation(boolean flag) {
    throw new UnsupportedOperationException();
  }

  @Override
  public final boolean getEnableSessionCreation() {
    throw new UnsupportedOperationException();
  }
}
