package io.sampo.harness;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.function.Uncheck;

/**
 * Reuses HTTP connections, since a new one costs a server more than a small request. Thread-safe.
 */
final class ConnectionPool {
  /** Far below the server's idle timeout, which could otherwise cut off a request. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(1);

  private static final String BOUNDARY = "upload-7f3a9c1e5b";

  private record Idle(URI server, RawHttpClient client, long sinceNanos) {}

  /** The oldest comes first. */
  private static final List<Idle> IDLE = new ArrayList<>();

  private ConnectionPool() {}

  /** Sends a request once. */
  static Response send(URI server, Request request) {
    var headers = new HashMap<>(request.headers());
    headers.put(
        "Content-Type",
        request.upload() == null
            ? "application/json"
            : "multipart/form-data; boundary=" + BOUNDARY);
    var client = take(server);
    try {
      var reply =
          client.send(
              request.method(), request.target(), headers, contentOf(request), request.limit());
      release(server, client);
      var text = reply.text();
      InternalErrors.note(request.method() + " " + request.target(), reply.status(), text);
      return new Response(request, reply.status(), reply.headers(), text, false);
    } catch (IOException e) {
      Uncheck.run(client::close);
      return new Response(
          request, e instanceof ConnectException ? Response.UNSENT : Response.LOST, e.toString());
    }
  }

  private static Optional<byte[]> contentOf(Request request) throws IOException {
    if (request.upload() == null) {
      return Optional.of(request.body().getBytes(StandardCharsets.UTF_8))
          .filter(body -> body.length > 0);
    }
    var head = "--" + BOUNDARY + "\r\nContent-Disposition: form-data; name=\"snapshot\"\r\n\r\n";
    var form = new ByteArrayOutputStream();
    form.write(head.getBytes(StandardCharsets.UTF_8));
    Files.copy(request.upload(), form);
    form.write(("\r\n--" + BOUNDARY + "--\r\n").getBytes(StandardCharsets.UTF_8));
    return Optional.of(form.toByteArray());
  }

  private static synchronized RawHttpClient take(URI server) {
    while (!IDLE.isEmpty()
        && System.nanoTime() - IDLE.getFirst().sinceNanos() > MAX_IDLE.toNanos()) {
      Uncheck.run(IDLE.removeFirst().client()::close);
    }
    for (int i = IDLE.size() - 1; i >= 0; i--) {
      if (IDLE.get(i).server().equals(server)) {
        return IDLE.remove(i).client();
      }
    }
    return new RawHttpClient(server);
  }

  private static synchronized void release(URI server, RawHttpClient client) {
    IDLE.add(new Idle(server, client, System.nanoTime()));
  }
}
