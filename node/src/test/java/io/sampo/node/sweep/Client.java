package io.sampo.node.sweep;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/**
 * Sends REST requests to one peer. It repeats those that fail while peers start or elect, unless
 * the error names a damaged file. In JSON, ' stands for a double quote.
 *
 * @param damaged the names of the damaged files
 */
record Client(Site site, int peer, Collection<String> damaged) {
  static final ObjectMapper JSON = new ObjectMapper();

  /** Timeouts that have the status 500. */
  private static final List<String> TIMEOUTS =
      List.of("Waiting for consensus operation commit failed", "leader is not established");

  Client(Site site, int peer) {
    this(site, peer, List.of());
  }

  /** Returns a client that repeats no request, because every error contains the empty name. */
  Client withoutRetries() {
    return new Client(site, peer, List.of(""));
  }

  JsonNode call(String route) {
    return call(route, "");
  }

  /** Returns the result, or throws a {@link Violation.Refusal}. */
  JsonNode call(String route, String body) {
    var patience = new Patience();
    try {
      for (boolean repeated = false; ; repeated = true) {
        var response =
            site.node(peer)
                .send(route, body.replace('\'', '"'), "content-type", "application/json");
        int status = response.statusCode();
        if (status == 200) {
          return response.body()[0] == '{'
              ? JSON.readTree(response.body()).path("result")
              : JSON.missingNode();
        }
        if (status == 409 && repeated) {
          return JSON.missingNode(); // an earlier attempt has created the collection
        }
        var refusal =
            new Violation.Refusal(
                "%s on peer %d: %d %s"
                    .formatted(route, peer, status, new String(response.body(), UTF_8)));
        boolean isTransient = status == 503 || status == 408 || refusal.names(TIMEOUTS);
        if (!isTransient || refusal.names(damaged)) {
          throw refusal;
        }
        patience.pauseOrThrow(refusal);
      }
    } catch (IOException | InterruptedException e) {
      throw new Violation("%s on peer %d: %s".formatted(route, peer, e));
    }
  }
}
