package io.sampo.node.warmup;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;

/** Sends JSON to one route of a private REST server, and discards the responses. */
record LoopbackRestClient(String method, URL url, String apiKey) {
  private static final int TIMEOUT_MILLIS = 30_000;

  static LoopbackRestClient of(Warmup.Servers servers, String method, String path)
      throws IOException {
    var host = InetAddress.getLoopbackAddress().getHostName();
    var url = URI.create("http://" + host + ":" + servers.restPort() + path).toURL();
    return new LoopbackRestClient(method, url, servers.apiKey());
  }

  /** Sends a body, and throws unless the request succeeds. */
  void send(byte[] body) throws IOException {
    var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestMethod(method);
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setRequestProperty("api-key", apiKey);
    connection.setDoOutput(true);
    connection.getOutputStream().write(body);
    try (var response = connection.getInputStream()) {
      response.transferTo(OutputStream.nullOutputStream());
    }
  }
}
