package io.sampo.fault;

import io.sampo.peers.RequestOutcome;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** An HTTP request for points, which can be sent to any peer and more than once. */
record PointRequest(String method, String path, Map<String, String> headers, String body) {
  PointRequest {
    headers = Map.copyOf(headers);
  }

  PointRequest withKey(String idempotencyKey) {
    return with("Idempotency-Key", idempotencyKey);
  }

  /** Asks for status 409 if the request's condition changes no point. */
  PointRequest requiringChange() {
    return with("Sampo-Require-Change", "true");
  }

  private PointRequest with(String header, String value) {
    var more = new HashMap<>(headers);
    more.put(header, value);
    return new PointRequest(method, path, more, body);
  }

  RequestOutcome send(URI server, Duration limit) {
    return RequestOutcome.to(server, method, path, headers, Optional.of(body), limit);
  }
}
