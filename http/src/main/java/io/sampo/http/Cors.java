package io.sampo.http;

import static io.sampo.cluster.socket.Requests.header;

import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** The CORS policy. If enabled, it allows any origin, method and header, but no credentials. */
record Cors(boolean enabled) {
  /** Returns true for a CORS preflight request. */
  boolean isPreflight(HttpRequest request) {
    return enabled
        && request.method().name().equals("OPTIONS")
        && request.getHeader("origin").isPresent()
        && request.getHeader("access-control-request-method").isPresent();
  }

  /** Adds the CORS headers to the response of a cross-origin request. */
  HttpResponse allow(HttpRequest request, HttpResponse response) {
    if (!enabled || request.getHeader("origin").isEmpty()) {
      return response;
    }
    var allowed = response.addHeader(RawHeader.create("access-control-allow-origin", "*"));
    if (!isPreflight(request)) {
      return allowed.addHeader(RawHeader.create("access-control-expose-headers", "*"));
    }
    var headers = header(request, "access-control-request-headers");
    return allowed
        .addHeader(
            RawHeader.create(
                "access-control-allow-methods", "GET, POST, PUT, PATCH, DELETE, HEAD, OPTIONS"))
        .addHeader(RawHeader.create("access-control-allow-headers", headers.orElse("*")))
        .addHeader(RawHeader.create("access-control-max-age", "3600"));
  }
}
