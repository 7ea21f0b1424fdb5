package io.sampo.node.network;

import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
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
