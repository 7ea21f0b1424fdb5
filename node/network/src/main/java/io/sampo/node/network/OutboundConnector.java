package io.sampo.node.network;

import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import javax.net.ssl.HttpsURLConnection;

/** Applies a node's proxy variables and certificates to its requests. Thread-safe. */
public final class OutboundConnector implements HttpConnector {
  private final ProxyVariables proxies;
  private final OutboundTls tls;

  /** The JDK reuses a connection only for the same authenticator. */
  private final Map<HttpProxy, Authenticator> authenticators = new ConcurrentHashMap<>();

  public OutboundConnector(OutboundSettings settings, LongSupplier nanoTime) {
    proxies = settings.proxies();
    tls = new OutboundTls(settings.tls(), nanoTime);
  }

  @Override
  public HttpURLConnection open(URI url) throws IOException {
    var proxy = proxies.select(url);
    var connection = proxy.isPresent() ? openThrough(proxy.get(), url) : DEFAULT.open(url);
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls.socketFactory());
    }
    return connection;
  }

  /**
   * A proxy looks up the name itself. For https the JDK does, but sends the request only to a
   * server with a certificate for that name.
   */
  @Override
  public HttpURLConnection open(URI url, InetSocketAddress approved) throws IOException {
    if (proxies.select(url).isPresent() || "https".equalsIgnoreCase(url.getScheme())) {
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
}
