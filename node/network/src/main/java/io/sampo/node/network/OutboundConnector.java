package io.sampo.node.network;

import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies a node's proxy variables and certificates to its requests. Thread-safe. */
public final class OutboundConnector implements HttpConnector {
  private static final Logger LOG = LoggerFactory.getLogger(OutboundConnector.class);

  private final OutboundSettings settings;
  private final LongSupplier nanoTime;
  private @Nullable ReloadingSslContext context;

  /** The JDK reuses a connection only for the same authenticator. */
  private final Map<HttpProxy, Authenticator> authenticators = new ConcurrentHashMap<>();

  public OutboundConnector(OutboundSettings settings, LongSupplier nanoTime) {
    this.settings = settings;
    this.nanoTime = nanoTime;
  }

  @Override
  public HttpURLConnection open(URI url) throws IOException {
    var proxy = settings.proxies().select(url);
    var connection = proxy.isPresent() ? openThrough(proxy.get(), url) : DEFAULT.open(url);
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(socketFactory());
    }
    return connection;
  }

  /**
   * A proxy looks up the name itself. For https the JDK does, but sends the request only to a
   * server with a certificate for that name.
   */
  @Override
  public HttpURLConnection open(URI url, InetSocketAddress approved) throws IOException {
    if (settings.proxies().select(url).isPresent() || "https".equalsIgnoreCase(url.getScheme())) {
      return open(url);
    }
    if (approved.isUnresolved()) {
      throw new UnknownHostException(approved.getHostString());
    }
    var address = approved.getAddress().getHostAddress();
    var server = (address.contains(":") ? "[" + address + "]" : address) + ":" + approved.getPort();
    var target = url.toString().substring("http://".length() + url.getRawAuthority().length());
    var connection = DEFAULT.open(URI.create("http://" + server + target));
    connection.setRequestProperty("Host", url.getRawAuthority());
    return connection;
  }

  private HttpURLConnection openThrough(HttpProxy proxy, URI url) throws IOException {
    var connection =
        (HttpURLConnection) url.toURL().openConnection(new Proxy(Proxy.Type.HTTP, proxy.address()));
    if (connection instanceof HttpsURLConnection) {
      // A header would go through the tunnel to the server.
      connection.setAuthenticator(
          authenticators.computeIfAbsent(proxy, HttpProxy::newAuthenticator));
    } else {
      proxy
          .authorization()
          .ifPresent(value -> connection.setRequestProperty("Proxy-Authorization", value));
    }
    return connection;
  }

  /** Returns the socket factory for a new request. The first call loads the TLS files. */
  private synchronized SSLSocketFactory socketFactory() throws IOException {
    if (context == null) {
      try {
        context = new ReloadingSslContext(this::load, settings.reload(), nanoTime);
      } catch (GeneralSecurityException e) {
        throw new IOException("Cannot load the TLS files: " + e.getMessage(), e);
      }
    }
    return context.socketFactory();
  }

  private SSLContext load() throws IOException, GeneralSecurityException {
    var trusted = new HashSet<>(settings.system().read());
    if (settings.authority().isPresent()) {
      try {
        trusted.addAll(PemFileReader.certificates(settings.authority().get()));
      } catch (IOException | CertificateException e) {
        // Qdrant's sample configuration names a file that most installations lack.
        LOG.warn("Ignoring tls.ca_cert for snapshot URLs and buckets: {}", e.toString());
      }
    }
    return ClientSslContexts.create(trusted, settings.identity());
  }
}
