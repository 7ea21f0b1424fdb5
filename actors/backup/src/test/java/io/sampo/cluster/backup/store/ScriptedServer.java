package io.sampo.cluster.backup.store;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server on loopback that records requests. Its last response is repeated. */
public final class ScriptedServer implements AutoCloseable {
  /** {@code body} has the first bytes of the body. */
  record Request(String method, URI target, Headers headers, String body) {}

  private static final int MAX_RECORDED_BYTES = 4096;

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final HttpServer server;

  public ScriptedServer(HttpHandler... responses) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        call -> {
          var body = call.getRequestBody().readNBytes(MAX_RECORDED_BYTES);
          call.getRequestBody().transferTo(OutputStream.nullOutputStream());
          requests.add(
              new Request(
                  call.getRequestMethod(),
                  call.getRequestURI(),
                  call.getRequestHeaders(),
                  new String(body, StandardCharsets.UTF_8)));
          responses[Math.min(requests.size(), responses.length) - 1].handle(call);
          call.close();
        });
    server.start();
  }

  /** Returns a handler that responds with the body. {@code headers} alternates names and values. */
  public static HttpHandler reply(int status, String body, String... headers) {
    return call -> send(call, status, body, body.length(), headers);
  }

  /** Returns a handler that breaks the connection after sending {@code body}. */
  public static HttpHandler broken(int status, String body, int announced, String... headers) {
    return call -> {
      send(call, status, body, announced, headers);
      throw new IOException("the connection breaks");
    };
  }

  private static void send(HttpExchange call, int status, String body, int length, String[] headers)
      throws IOException {
    for (int i = 0; i < headers.length; i += 2) {
      call.getResponseHeaders().add(headers[i], headers[i + 1]);
    }
    call.sendResponseHeaders(status, length == 0 ? -1 : length);
    if (length > 0) {
      call.getResponseBody().write(body.getBytes(StandardCharsets.US_ASCII));
      call.getResponseBody().flush();
    }
  }

  public int port() {
    return server.getAddress().getPort();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + port());
  }

  public List<Request> requests() {
    return requests;
  }

  /** Returns the header's value for each request so far, or "null" where it was absent. */
  public List<String> headers(String name) {
    return requests.stream().map(one -> String.valueOf(one.headers().getFirst(name))).toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
