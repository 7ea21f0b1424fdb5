package io.sampo.cluster.backup.store;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Makes the JDK put TLS on top of a plain socket, by offering no unconnected TLS socket. The
 * interrupt of an {@link UploadWatchdog} then closes the plain one. A TLS socket would write an
 * alert, be interrupted again, and so overflow the stack.
 */
final class LayeredSocketFactory extends SSLSocketFactory {
  /** The JDK reuses a connection only for the same factory. */
  private static final LoadingCache<SSLSocketFactory, SSLSocketFactory> INSTANCES =
      CacheBuilder.newBuilder()
          .weakKeys()
          .weakValues()
          .build(CacheLoader.from(LayeredSocketFactory::new));

  private final SSLSocketFactory tls;

  private LayeredSocketFactory(SSLSocketFactory tls) {
    this.tls = tls;
  }

  static void install(HttpURLConnection connection) {
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(INSTANCES.getUnchecked(secure.getSSLSocketFactory()));
    }
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return tls.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }

  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
      throws IOException {
    return tls.createSocket(plain, host, port, autoClose);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return tls.createSocket(host, port);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return tls.createSocket(host, port, local, localPort);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return tls.createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return tls.createSocket(host, port, local, localPort);
  }
}
