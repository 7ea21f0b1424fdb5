package io.sampo.dashboard;

import com.sun.net.httpserver.HttpExchange;
import io.sampo.harness.Http;
import io.sampo.harness.Website;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Set;

/** A reverse proxy that serves a node below a path prefix, and nothing outside it. */
final class PrefixProxy implements AutoCloseable {
  private static final String PREFIX = "/team/vectors";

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
    var target = exchange.getRequestURI().toString().substring(PREFIX.length());
    var headers = new HashMap<String, String>();
    for (var name : List.of("api-key", "content-type", "accept-encoding")) {
      headers.compute(name, (_, _) -> exchange.getRequestHeaders().getFirst(name));
    }
    var body = exchange.getRequestBody().readAllBytes();
    var reply = Http.send(node, exchange.getRequestMethod(), target, headers, body);
    reply
        .headers()
        .keySet()
        .retainAll(Set.of("content-type", "content-encoding", "content-security-policy"));
    reply.headers().forEach(exchange.getResponseHeaders()::set);
    Website.respond(exchange, reply.status(), reply.body());
  }

  @Override
  public void close() {
    server.close();
  }
}
