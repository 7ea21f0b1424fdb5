package io.sampo.http.routes;

import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.http.json.JsonReader;
import io.sampo.storage.model.Reservation;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;

/**
 * A REST request as an endpoint sees it.
 *
 * @param path decoded values of the path variables
 * @param query decoded query parameters; for a repeated name, the last value
 * @param contentType media type of the body without parameters, or empty
 * @param body empty if the endpoint takes no body or a multipart form
 */
public record RestCall(
    Map<String, String> path,
    Map<String, String> query,
    String contentType,
    byte[] body,
    MultipartUpload upload,
    RequestAudit audit,
    Grant grant,
    InetAddress client,
    RequestContext context) {
  Rights rights() {
    return context.rights();
  }

  /** Returns the request's reservation, which already covers the body. */
  Reservation memory() {
    return context.memory();
  }

  /** Returns a parser for the body that charges its allocations to this request. */
  JsonReader reader() {
    return JsonReader.of(body, memory());
  }

  String variable(String name) {
    return Objects.requireNonNull(path.get(name), name);
  }
}
