package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.http.json.JsonReader;
import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A REST request as an endpoint sees it.
 *
 * @param path decoded values of the path variables
 * @param query decoded query parameters; for a repeated name, the last value
 * @param contentType media type of the body without parameters, or empty
 * @param rights the client's permissions
 * @param affinity routing key that selects the replicas for a read, or {@code null}
 * @param allowPartial value of the header that allows partial results, or {@code null}
 * @param body empty if the endpoint takes no body or a multipart form
 * @param usage collects hardware usage, or {@code null} if it is not reported
 * @param memory the request's reservation, which already covers the body
 * @param profile the root step of a point request
 * @param inference the context for embedding and reranking, or {@code null} without authentication
 */
public record RestCall(
    Map<String, String> path,
    Map<String, String> query,
    String contentType,
    Rights rights,
    @Nullable String affinity,
    @Nullable String allowPartial,
    RequestHeaders writeHeaders,
    byte[] body,
    MultipartUpload upload,
    @Nullable HardwareUsageCounter usage,
    Reservation memory,
    RequestAudit audit,
    ProfileStep profile,
    @Nullable InferenceContext inference) {
  public RestCall(
      Map<String, String> path,
      Map<String, String> query,
      String contentType,
      @Nullable String affinity,
      byte[] body) {
    this(
        path,
        query,
        contentType,
        Rights.ALL,
        affinity,
        null,
        RequestHeaders.NONE,
        body,
        MultipartUpload.NONE,
        null,
        Reservation.UNLIMITED,
        RequestAudit.NONE,
        ProfileStep.NONE,
        null);
  }

  /** Returns a parser for the body that charges its allocations to this request. */
  JsonReader reader() {
    return JsonReader.of(body, memory);
  }

  String variable(String name) {
    return Objects.requireNonNull(path.get(name), name);
  }
}
