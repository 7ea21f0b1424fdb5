package io.sampo.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.KeylessGuard;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.backup.SnapshotsApi.Download;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.http.routes.HealthAndVersionRoutes.Identity;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests tokens that are revoked while their requests run. Only the tests move the clock. */
@Timeout(120)
class RestGrantTest {
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(Behaviors.empty(), "rest-grant-test");
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String TOKEN =
      JWT.create()
          .withClaim("value_exists", Map.of("collection", "users", "matches", List.of()))
          .sign(Algorithm.HMAC256("full"));
  private static final String COUNT = "/points/count";
  private static final String DOWNLOAD = "/snapshots/s";
  private static final ResultPage<Long> SEVEN = ResultPage.of(7L);
  private static final UpdateResult DONE = new UpdateResult(7L, UpdateResult.Status.COMPLETED);

  private final MemoryBudget memory = new MemoryBudget(32 << 20, Duration.ZERO);
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger lookups = new AtomicInteger();
  private volatile CompletableFuture<Boolean> lookup = completedFuture(true);

  /** Runs in place of the node's work, and returns its result. */
  private volatile Supplier<Object> work = () -> SEVEN;

  private int port;

  @BeforeEach
  void start() {
    var security =
        new ClientSecuritySettings(
            ApiKeyAuthenticator.of(List.of("full"), Optional.empty(), true),
            KeylessGuard.NONE,
            (_, _) -> {
              lookups.incrementAndGet();
              return lookup;
            },
            () -> completedFuture(true),
            Optional.empty(),
            AuditLog.NONE,
            false);
    var settings =
        new RestSettings(
            "127.0.0.1",
            0,
            1 << 20,
            RestSettings.DEFAULT_MAX_REQUESTS,
            memory,
            RestSettings.DEFAULT_KEEP_ALIVE,
            NodeConfig.DEFAULTS,
            new Identity("t", "1", "a"),
            () -> true,
            nanos::get,
            security);
    var cluster = new FakeCluster();
    var responses = new ResponseMetricsRecorder(InstantSource.system());
    var api =
        PartialNodeApi.of(
            working(PointsApi.class),
            working(ChangesApi.class),
            working(SnapshotsApi.class),
            cluster,
            TelemetryFixture.telemetry(cluster, responses, responses));
    var binding = RestServer.start(SYSTEM, settings, api, Optional.empty());
    port = binding.toCompletableFuture().join().localAddress().getPort();
  }

  @AfterAll
  static void stop() {
    CLIENT.shutdownNow();
    SYSTEM.terminate();
  }

  private <T> T working(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) ->
                method.getReturnType().getName().startsWith("io.sampo")
                    ? working(method.getReturnType())
                    : completedFuture(true).thenApply(_ -> work.get())));
  }

  /** Revokes the token, lets time pass, and returns {@code result}. */
  private <T> T revoked(Duration wait, T result) {
    lookup = completedFuture(false);
    return after(wait, result);
  }

  private <T> T after(Duration wait, T result) {
    nanos.addAndGet(wait.toNanos());
    return result;
  }

  private <T> HttpResponse<T> send(
      String method, String path, String body, HttpResponse.BodyHandler<T> handler)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/collections/c" + path))
            .header("api-key", TOKEN)
            .method(method, BodyPublishers.ofString(body));
    return CLIENT.send(request.build(), handler);
  }

  private HttpResponse<String> post(String path) throws Exception {
    return send("POST", path, "{}", BodyHandlers.ofString());
  }

  private void assertRefusedLikeANewRequest(HttpResponse<String> response) throws Exception {
    var fresh = post(COUNT);
    assertThat(response.statusCode()).isEqualTo(fresh.statusCode()).isIn(401, 403);
    assertThat(response.body()).isEqualTo(fresh.body());
    assertThat(memory.usedBytes(MemoryBudget.Use.REQUEST)).isZero();
  }

  @Test
  void aFastRequestNeedsOneLookupAndASlowOneTwo() throws Exception {
    work = () -> after(Grant.FRESH.minusNanos(1), SEVEN);
    assertThat(post(COUNT).statusCode()).isEqualTo(200);
    assertThat(lookups).hasValue(1);

    work = () -> after(Grant.FRESH, SEVEN);
    assertThat(post(COUNT).body()).contains("\"count\":7");
    assertThat(lookups).hasValue(3);
  }

  @Test
  void aSlowReadIsRefused() throws Exception {
    work = () -> revoked(Grant.FRESH, SEVEN);

    assertRefusedLikeANewRequest(post(COUNT));
  }

  @Test
  void theErrorOfASlowReadIsWithheldToo() throws Exception {
    work =
        () -> {
          var missing = new RejectedException(Rejection.NotFound.collection("users"));
          lookup = CompletableFuture.failedFuture(missing);
          throw after(Grant.FRESH, new RejectedException(new Rejection.BadInput("a payload")));
        };

    var response = post(COUNT);

    assertThat(response.statusCode()).isEqualTo(403);
    assertRefusedLikeANewRequest(response);
  }

  @Test
  void aSlowReadFailsWithItsLookup() throws Exception {
    work =
        () -> {
          var down = new RejectedException(new Rejection.ShardUnavailable("users"));
          lookup = CompletableFuture.failedFuture(down);
          return after(Grant.FRESH, SEVEN);
        };

    assertThat(post(COUNT).statusCode()).isEqualTo(503);
  }

  @Test
  void aReaderOfChangesIsCheckedAfterTheShortestWait() throws Exception {
    work = () -> new ChangesApi.Page(List.of(), "cursor", false, 0, false);
    assertThat(post("/changes").statusCode()).isEqualTo(200);
    assertThat(lookups).hasValue(1);

    work = () -> revoked(Duration.ZERO, new ChangesApi.Page(List.of(), "cursor", false, 0, true));
    assertRefusedLikeANewRequest(post("/changes"));
  }

  @Test
  void aChangeThatWasMadeIsAcknowledged() throws Exception {
    work = () -> revoked(Grant.FRESH, DONE);

    var response = send("PUT", "/points?wait=true", "{\"points\":[]}", BodyHandlers.ofString());

    assertThat(response.statusCode()).isEqualTo(200);
  }

  @Test
  void aChangeWhoseBodyArrivesAfterTheRevocationIsNotMade() throws IOException {
    var made = new AtomicInteger();
    work = () -> made.incrementAndGet();
    try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      var head =
          "PUT /collections/c/points HTTP/1.1\r\nHost: x\r\nConnection: close\r\napi-key: "
              + TOKEN
              + "\r\nExpect: 100-continue\r\nContent-Length: 13\r\n\r\n";
      client.getOutputStream().write(head.getBytes(UTF_8));
      assertThat(new String(client.getInputStream().readNBytes(12), UTF_8)).endsWith("100");

      client.getOutputStream().write(revoked(Grant.FRESH, "{\"points\":[]}").getBytes(UTF_8));

      assertThat(new String(client.getInputStream().readAllBytes(), UTF_8)).contains(" 401 ");
      assertThat(made).hasValue(0);
    }
  }

  @Test
  void aTemporarySnapshotIsWithheldAndDeleted() throws Exception {
    var closed = new CompletableFuture<Boolean>();
    var file =
        new ByteArrayInputStream(new byte[9]) {
          @Override
          public void close() {
            closed.complete(true);
          }
        };
    work = () -> revoked(Grant.FRESH, new Download("s", 9, () -> file, null));

    assertRefusedLikeANewRequest(send("GET", "/shards/0/snapshot", "", BodyHandlers.ofString()));
    assertThat(closed.get()).isTrue();
  }

  @Test
  void aValidDownloadKeepsItsLengthAndIsCheckedOncePerInterval() throws Exception {
    int size = 1 << 20;
    Supplier<InputStream> file =
        () -> after(Grant.STREAM_INTERVAL, new ByteArrayInputStream(new byte[size]));
    work = () -> new Download("s", size, file, null);

    var response = send("GET", DOWNLOAD, "", BodyHandlers.ofByteArray());

    assertThat(response.body()).hasSize(size);
    assertThat(response.headers().firstValueAsLong("content-length")).hasValue(size);
    assertThat(lookups).hasValue(2);
  }

  @Test
  void aDownloadBreaksOff() throws Exception {
    var zeros =
        new InputStream() {
          @Override
          public int read() {
            return 0;
          }

          @Override
          public int read(byte[] into, int offset, int length) {
            return length;
          }
        };
    work = () -> new Download("s", 256 << 20, () -> zeros, null);

    try (var body = send("GET", DOWNLOAD, "", BodyHandlers.ofInputStream()).body()) {
      assertBreaksOff(revoked(Grant.STREAM_INTERVAL, body));
    }
  }

  @Test
  void aPagedReadBreaksOff() throws Exception {
    var page = new ScrollPage(List.of(), null);
    var last = new CompletableFuture<ResultPage<ScrollPage>>();
    work = () -> new ResultPage<>(page, () -> last);

    try (var body = send("POST", "/points/scroll", "{}", BodyHandlers.ofInputStream()).body()) {
      last.complete(revoked(Grant.STREAM_INTERVAL, ResultPage.of(page)));
      assertBreaksOff(body);
    }
  }

  private static void assertBreaksOff(InputStream body) {
    assertThatThrownBy(() -> body.transferTo(OutputStream.nullOutputStream()))
        .isInstanceOf(IOException.class);
  }
}
