package io.sampo.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.api.NodeApi;
import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.http.routes.HealthAndVersionRoutes.Identity;
import io.sampo.http.routes.Route;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.memory.MemoryBudget;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests authentication and authorization on every route. */
class RestAccessTest {
  /** Routes that need no API key. */
  private static final Set<String> OPEN =
      Set.of("GET /", "GET /healthz", "GET /livez", "GET /readyz");

  /** Read-only POST routes. Every other non-GET route modifies data. */
  private static final Pattern REQUESTS =
      Pattern.compile(
          "POST /standby/feed|"
              + "POST /collections/\\{collection_name}/(facet|changes|points|shards/[^/]+/points.*"
              + "|points/(scroll|count|query|search|recommend|discover).*)");

  /** GET routes that create a snapshot or expose internals, and so need more than read access. */
  private static final Set<String> PRIVILEGED =
      Set.of(
          "GET /collections/{collection_name}/shards/{shard_id}/snapshot",
          "GET /stacktrace",
          "GET /profiler/slow_requests",
          "GET /debugger");

  /**
   * The routes that admit a token bound to shard keys, besides the open ones. Each must restrict
   * its response, which {@code TenantTokenTest} checks.
   */
  private static final Pattern FOR_TENANTS =
      Pattern.compile(
          "GET /(openapi.json|access|inference/models|collections|aliases|issues|telemetry"
              + "|cluster/(overview|events|telemetry))"
              + "|GET C(|/exists|/aliases|/shards|/points/\\{id})"
              + "|PUT C/points(|/vectors|/payload)"
              + "|POST C/(facet|changes|points(|/delete|/vectors/delete|/payload(|/delete|/clear)|/batch"
              + "|/scroll|/count|/(query|search|recommend)(|/batch|/groups)|/discover(|/batch)"
              + "|/search/matrix/(pairs|offsets)))");

  private static final ResponseMetricsRecorder RESPONSES =
      new ResponseMetricsRecorder(InstantSource.system());
  private static final FakeCluster CLUSTER = new FakeCluster();
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final RestSettings SETTINGS =
      new RestSettings(
          "127.0.0.1",
          0,
          32 << 20,
          RestSettings.DEFAULT_MAX_REQUESTS,
          MemoryBudget.unlimited(),
          RestSettings.DEFAULT_KEEP_ALIVE,
          NodeConfig.DEFAULTS,
          new Identity("t", "1", "a"),
          () -> true,
          System::nanoTime,
          ClientSecuritySettings.of(
              ApiKeyAuthenticator.of(List.of("full", "next"), Optional.of("reader"), true)));

  private static ActorSystem<Void> system = start();
  private static int port;

  private static ActorSystem<Void> start() {
    return ActorSystem.create(Behaviors.empty(), "rest-access-test");
  }

  @BeforeAll
  static void bind() {
    port =
        RestServer.start(
                system,
                SETTINGS,
                api(),
                Optional.of(new ClasspathStaticAssetProvider("static-fixture")))
            .toCompletableFuture()
            .join()
            .localAddress()
            .getPort();
  }

  @AfterAll
  static void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void everyRouteAsksForTheKeyItNeeds() throws Exception {
    var names = new ArrayList<String>();
    for (var route : routes()) {
      var name = route.name();
      names.add(name);
      boolean open = OPEN.contains(name);
      boolean reads =
          open
              || (name.startsWith("GET ") && !PRIVILEGED.contains(name))
              || REQUESTS.matcher(name).matches();
      var without = ask(name, null);
      var wrong = ask(name, "guess");
      var reader = ask(name, "reader");
      var full = ask(name, "next");

      assertThat(without.statusCode() == 401).as(name).isEqualTo(!open);
      assertThat(wrong.statusCode() == 401).as(name).isEqualTo(!open);
      assertThat(reader.statusCode()).as(name).isNotEqualTo(401);
      assertThat(reader.statusCode() == 403).as(name).isEqualTo(!reads);
      assertThat(full.statusCode()).as(name).isNotIn(401, 403);
      if (!reads) {
        assertThat(reader.body())
            .startsWith("{\"status\":{\"error\":\"Forbidden: Global manage access is required\"}");
      }
    }
    assertThat(names).containsAll(OPEN).hasSizeGreaterThan(60);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kr", "krw"})
  void everyRouteDeniesATenantTokenUnlessItIsListed(String level) throws Exception {
    var entry = Map.of("collection", "collection_name", "access", level, "shard_keys", List.of(1));
    var token = JWT.create().withClaim("access", List.of(entry)).sign(Algorithm.HMAC256("full"));
    for (var route : routes()) {
      var name = route.name();
      boolean allowed =
          OPEN.contains(name)
              || FOR_TENANTS.matcher(name.replace("/collections/{collection_name}", "C")).matches();
      allowed &= level.equals("krw") || name.startsWith("GET ") || REQUESTS.matcher(name).matches();
      int status = ask(name, token).statusCode();
      assertThat(status).as(name).isNotEqualTo(401);
      assertThat(status == 403).as(name).isEqualTo(!allowed);
    }
  }

  @Test
  void anUnauthenticatedClientGetsAPlainTextError() throws Exception {
    var without = ask("GET /collections", null);
    assertThat(without.body())
        .isEqualTo("Must provide an API key or an Authorization bearer token");
    assertThat(without.headers().firstValue("content-type")).isEmpty();
    assertThat(ask("GET /collections", "guess").body()).isEqualTo("Invalid API key or JWT");
    assertThat(ask("GET /nowhere", null).statusCode()).isEqualTo(401);
    assertThat(ask("GET /livezz", null).statusCode()).isEqualTo(401);
    assertThat(ask("GET /nowhere", "reader").statusCode()).isEqualTo(404);
  }

  @Test
  void theBundledDashboardNeedsNoKeyAndHasAStrictPolicy() throws Exception {
    var redirect = ask("GET /dashboard", null);
    assertThat(redirect.statusCode()).isEqualTo(302);
    assertThat(redirect.headers().firstValue("location")).contains("dashboard/");

    var page = ask("GET /dashboard/", null);
    assertThat(page.body()).contains("<title>Fixture</title>");
    assertThat(page.headers().firstValue("content-type")).contains("text/html; charset=UTF-8");
    assertThat(page.headers().firstValue("content-security-policy").orElseThrow())
        .startsWith("default-src 'self';")
        .doesNotContain("unsafe");

    assertThat(ask("GET /dashboard/..%2Fio%2Fsampo%2Fhttp%2FCors.class", null).statusCode())
        .isEqualTo(404);
    assertThat(ask("GET /dashboard/../collections", null).statusCode()).isEqualTo(404);
    assertThat(ask("GET /dashboards", null).statusCode()).isEqualTo(401);
    assertThat(ask("PUT /dashboard/", null).statusCode()).isEqualTo(401);
  }

  @Test
  void theIdleTimeoutCanOnlyBeRaised() {
    assertThat(RestSettings.keepAliveFor(Duration.ofHours(1))).hasHours(1);
    assertThat(RestSettings.keepAliveFor(Duration.ZERO)).isEqualTo(RestSettings.DEFAULT_KEEP_ALIVE);
  }

  @Test
  void corsPreflightNeedsNoKey() throws Exception {
    var preflight =
        request("OPTIONS /collections")
            .header("Origin", "http://a")
            .header("Access-Control-Request-Method", "PUT")
            .build();
    assertThat(CLIENT.send(preflight, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    var bearer =
        request("GET /collections")
            .header("Origin", "http://a")
            .header("Authorization", "Bearer guess")
            .build();
    var rejected = CLIENT.send(bearer, BodyHandlers.ofString());
    assertThat(rejected.statusCode()).isEqualTo(401);
    assertThat(rejected.headers().firstValue("access-control-allow-origin")).contains("*");
  }

  @Test
  void everyRouteIsDescribedAndNothingElse() throws Exception {
    var description = new ObjectMapper().readTree(ask("GET /openapi.json", "full").body());
    var described = new ArrayList<String>();
    for (var path : description.path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        described.add(operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey());
      }
    }
    assertThat(described)
        .containsExactlyInAnyOrderElementsOf(routes().stream().map(Route::name).toList());
    assertThat(description.at("/info/version").asText()).isEqualTo(SETTINGS.identity().version());
  }

  private static List<Route> routes() {
    return RestServer.routes(SETTINGS, api());
  }

  /** A request that reaches one of the missing parts has passed the access check. */
  private static NodeApi api() {
    return PartialNodeApi.of(
        CLUSTER, new UpkeepFixture(), TelemetryFixture.telemetry(CLUSTER, RESPONSES, RESPONSES));
  }

  private static HttpResponse<String> ask(
      String route, @org.jspecify.annotations.Nullable String key) throws Exception {
    var request = request(route);
    if (key != null) {
      request.header("api-key", key);
    }
    return CLIENT.send(request.build(), BodyHandlers.ofString());
  }

  /** Builds a request for a route, using each template variable's name as its value. */
  private static HttpRequest.Builder request(String route) {
    var parts = route.split(" ");
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + port + parts[1].replaceAll("[{}]", "")))
        .timeout(Duration.ofSeconds(20))
        .method(parts[0], BodyPublishers.ofString(parts[0].equals("GET") ? "" : "{}"));
  }
}
