package io.sampo.runtime.http;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;

/** Chooses the proxy and the certificates for the outgoing requests of a node. Thread-safe. */
@FunctionalInterface
public interface HttpConnector {
  /** Uses only the settings of the JVM. */
  HttpConnector DEFAULT = url -> (HttpURLConnection) url.toURL().openConnection();

  /** Prepares a request without connecting. Throws if the settings for this URL are unusable. */
  HttpURLConnection open(URI url) throws IOException;

  /**
   * Prepares a request for which the caller has looked up the host, and approved the result. A
   * node's connector does not let a second lookup send the request elsewhere.
   */
  default HttpURLConnection open(URI url, InetSocketAddress approved) throws IOException {
    return open(url);
  }
}
