package io.sampo.http.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import java.net.InetAddress;
import java.util.Map;

/** Builds calls for tests that run routes without a server. */
final class RestCalls {
  private RestCalls() {}

  static RestCall of(
      Map<String, String> path,
      Map<String, String> query,
      String contentType,
      String body,
      RequestContext context) {
    return new RestCall(
        path,
        query,
        contentType,
        body.getBytes(UTF_8),
        MultipartUpload.NONE,
        RequestAudit.NONE,
        Grant.OPEN,
        InetAddress.getLoopbackAddress(),
        context);
  }

  static RequestContext context(Rights rights, RequestHeaders headers) {
    return new RequestContext(
        rights, headers, Reservation.UNLIMITED, null, ProfileStep.NONE, null, Place.NONE);
  }
}
