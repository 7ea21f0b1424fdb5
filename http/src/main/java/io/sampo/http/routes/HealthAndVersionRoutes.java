package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.ANY;
import static io.sampo.cluster.api.access.RequiredAccess.OPEN;
import static io.sampo.http.routes.RestResponseFactory.text;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.runtime.JsonMappers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** The endpoints for the server's version, health and API description. */
public final class HealthAndVersionRoutes {
  /** How long {@code /readyz} waits for the node to become ready. */
  private static final Duration READINESS_WAIT = Duration.ofMillis(500);

  /**
   * The title and version that {@code GET /} reports. Clients check the version for compatibility.
   *
   * @param commit 40 hexadecimal digits
   */
  public record Identity(String title, String version, String commit) {}

  private HealthAndVersionRoutes() {}

  /**
   * Returns the routes. The readiness check fails until {@code serving} reports that all of the
   * node's servers are listening.
   */
  public static List<Route> of(Identity identity, BooleanSupplier serving, ClusterApi cluster) {
    var routes = new ArrayList<>(health(serving, cluster));
    routes.add(Route.get(OPEN, "/", _ -> identity(identity)));
    routes.add(Route.get(ANY, "/openapi.json", _ -> description(identity.version())));
    return routes;
  }

  /** Returns only the health checks. */
  public static List<Route> health(BooleanSupplier serving, ClusterApi cluster) {
    Endpoint alive = _ -> text(200, "healthz check passed");
    return List.of(
        Route.get(OPEN, "/healthz", alive),
        Route.get(OPEN, "/livez", alive),
        Route.get(OPEN, "/readyz", _ -> readiness(serving, cluster)));
  }

  private static CompletionStage<RestResponse> description(String version) {
    return completedFuture(new RestResponse.Bare(out -> writeDescription(version, out)));
  }

  /**
   * Writes the OpenAPI document. It is not cached, because it is rarely requested and takes about a
   * megabyte of memory.
   */
  private static void writeDescription(String version, JsonGenerator out) throws IOException {
    try (var in = HealthAndVersionRoutes.class.getResourceAsStream("openapi.json")) {
      var description = JsonMappers.PLAIN.readTree(Objects.requireNonNull(in));
      ((ObjectNode) description.path("info")).put("version", version);
      JsonMappers.PLAIN.writeTree(out, description);
    }
  }

  private static CompletionStage<RestResponse> readiness(
      BooleanSupplier serving, ClusterApi cluster) {
    return serving.getAsBoolean()
        ? cluster.ready(READINESS_WAIT).thenApply(HealthAndVersionRoutes::readiness)
        : completedFuture(readiness(false));
  }

  private static RestResponse readiness(boolean ready) {
    return ready
        ? new RestResponse.Text(200, "all shards are ready")
        : new RestResponse.Text(503, "some shards are not ready");
  }

  private static CompletionStage<RestResponse> identity(Identity identity) {
    return completedFuture(new RestResponse.Bare(out -> ApiJson.write(identity, out)));
  }
}
