package io.sampo.peers;

import io.sampo.contract.RawHttpClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reuses HTTP connections, since a new one costs a server more than a small request. Thread-safe.
 */
final class ConnectionPool {
  /** Far below the server's idle timeout, which could otherwise cut off a request. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(1);

  private record Idle(URI server, RawHttpClient client, long sinceNanos) {}

  /** The oldest comes first. */
  private static final List<Idle> IDLE = new ArrayList<>();

  private ConnectionPool() {}

  static RawHttpClient.Response send(
      URI server,
      String method,
      String path,
      Map<String, String> headers,
      Optional<String> body,
      Duration limit)
      throws IOException {
    var client = take(server);
    try {
      var response = client.sendOnce(method, path, headers, body, limit);
      release(server, client);
      return response;
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  private static synchronized RawHttpClient take(URI server) throws IOException {
    while (!IDLE.isEmpty()
        && System.nanoTime() - IDLE.getFirst().sinceNanos() > MAX_IDLE.toNanos()) {
      IDLE.removeFirst().client().close();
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
