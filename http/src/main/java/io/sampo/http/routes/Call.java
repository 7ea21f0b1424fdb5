package io.sampo.http.routes;

import io.sampo.cluster.access.Rights;
import io.sampo.http.json.JsonReader;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UsageAccount;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One request on its way through an endpoint.
 *
 * @param path values of the variables of the path template, decoded
 * @param query parameters, decoded; of those with the same name the last
 * @param contentType media type of the body without its parameters; empty where none was given
 * @param rights of the client
 * @param affinity of the replicas that a read asks; {@code null} = none given
 * @param body empty where the endpoint takes none, or a form
 * @param usage is told what it takes; {@code null} = nobody asks
 * @param memory the reservation of this request, which already holds its body
 */
public record Call(
    Map<String, String> path,
    Map<String, String> query,
    String contentType,
    Rights rights,
    @Nullable String affinity,
    byte[] body,
    Upload upload,
    @Nullable UsageAccount usage,
    Reservation memory) {
  /** One that sends no form, and may do everything. */
  public Call(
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
        body,
        Upload.NONE,
        null,
        Reservation.UNLIMITED);
  }

  /** A reader of the body that charges what it builds to this request. */
  JsonReader reader() {
    return JsonReader.of(body, memory);
  }

  /** A variable of the path. */
  String variable(String name) {
    return Objects.requireNonNull(path.get(name), name);
  }
}
