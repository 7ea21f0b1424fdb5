package io.sampo.node.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP server that plays scripted responses per method and path, and repeats the last one. In
 * scripts, single quotes stand for double quotes.
 */
public final class ScriptedServer implements AutoCloseable {
  private record Response(int status, String body) {}

  private final Map<String, Deque<Response>> scripts = new HashMap<>();
  private final List<String> writes = new ArrayList<>();
  private final HttpServer server;
  private final RestClient client;

  public ScriptedServer() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::respond);
    server.start();
    client =
        new RestClient(
            url(), Optional.empty(), Optional.empty(), Optional.empty(), Duration.ofMinutes(1));
  }

  public URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  RestClient client() {
    return client;
  }

  /** Appends successful responses with these results. */
  public void results(String request, String... results) {
    for (var result : results) {
      raw(request, 200, "{'result': " + result + "}");
    }
  }

  /** Sets the only result of a request, in place of those scripted so far. */
  public synchronized void replace(String request, String result) {
    scripts.remove(request);
    results(request, result);
  }

  public void error(String request, int status, String message) {
    raw(request, status, "{'status': {'error': '" + message + "'}}");
  }

  public synchronized void raw(String request, int status, String body) {
    scripts
        .computeIfAbsent(request, _ -> new ArrayDeque<>())
        .add(new Response(status, body.replace('\'', '"')));
  }

  /** Returns the method, target and body of each request other than a GET. */
  public synchronized List<String> writes() {
    return List.copyOf(writes);
  }

  private synchronized void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      var method = exchange.getRequestMethod();
      var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      if (!method.equals("GET")) {
        writes.add((method + " " + exchange.getRequestURI() + " " + body).strip());
      }
      var script = scripts.get(method + " " + exchange.getRequestURI().getRawPath());
      var response =
          script == null
              ? new Response(404, "not scripted")
              : script.size() > 1 ? script.removeFirst() : script.getFirst();
      var bytes = response.body().getBytes(UTF_8);
      // Closing flushes the response, which Nagle's algorithm would delay by 40 ms.
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(response.status(), bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    client.close();
    server.stop(0);
  }
}
