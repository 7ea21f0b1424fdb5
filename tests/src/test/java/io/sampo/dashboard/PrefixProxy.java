package io.sampo.dashboard;

import com.sun.net.httpserver.HttpExchange;
import io.sampo.harness.Website;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;

/** A reverse proxy that serves a node below a path prefix, and nothing outside it. */
final class PrefixProxy implements AutoCloseable {
  private static final String PREFIX = "/team/vectors";

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Website server;

  PrefixProxy(URI node) {
    server = new Website(exchange -> forward(exchange, node));
  }

  /** Returns the node's address under a name for loopback. */
  URI url(String host) {
    return URI.create("http://" + host + ":" + server.port() + PREFIX);
  }

  private void forward(HttpExchange exchange, URI node) throws IOException {
    if (!exchange.getRequestURI().getPath().startsWith(PREFIX)) {
      exchange.sendResponseHeaders(404, -1);
      return;
    }
    try {
      var target = exchange.getRequestURI().toString().substring(PREFIX.length());
      var body = BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes());
      var request =
          HttpRequest.newBuilder(node.resolve(target)).method(exchange.getRequestMethod(), body);
      for (var name : List.of("api-key", "content-type", "accept-encoding")) {
        exchange
            .getRequestHeaders()
            .getOrDefault(name, List.of())
            .forEach(value -> request.header(name, value));
      }
      var response = client.send(request.build(), BodyHandlers.ofByteArray());
      for (var name : List.of("content-type", "content-encoding", "content-security-policy")) {
        response
            .headers()
            .firstValue(name)
            .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
      }
      exchange.sendResponseHeaders(response.statusCode(), response.body().length);
      exchange.getResponseBody().write(response.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    server.close();
    client.shutdownNow();
  }
}
