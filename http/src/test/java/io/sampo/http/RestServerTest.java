package io.sampo.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.http.routes.HealthAndVersionRoutes.Identity;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the HTTP layer of the REST server, independently of the APIs behind it. */
class RestServerTest {
  private static final int MAX_BODY_BYTES = 64 << 10;
  private static final int MAX_REQUESTS = 2;

  /** The body of {@link #encodedBodiesAreDecodedAndBombsAreNot}. */
  private static final String BROTLI_POINT = "ixCAeyJwb2ludHMiOlt7ImlkIjoxLCJ2ZWN0b3IiOlsxXX1dfQM=";

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** The fake points API's handler for updates. */
  private static final AtomicReference<Function<UpdateRequest, CompletionStage<UpdateResult>>>
      ON_UPDATE = new AtomicReference<>();

  /** The options of the last update. */
  private static final AtomicReference<UpdateOptions> OPTIONS = new AtomicReference<>();

  /** Whether all servers are reported as listening. */
  private static final AtomicBoolean SERVING = new AtomicBoolean();

  private static final ResponseMetricsRecorder RESPONSES =
      new ResponseMetricsRecorder(InstantSource.system());

  private static final FakeCluster CLUSTER = new FakeCluster();
  private static final UpdateResult DONE = new UpdateResult(7L, UpdateResult.Status.COMPLETED);
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static ActorSystem<Void> system = start();
  private static int port;

  private static ActorSystem<Void> start() {
    return ActorSystem.create(Behaviors.empty(), "rest-server-test");
  }

  @BeforeAll
  static void bind() {
    var settings =
        new RestSettings(
            "127.0.0.1",
            0,
            MAX_BODY_BYTES,
            MAX_REQUESTS,
            MemoryBudget.unlimited(),
            PATIENCE,
            NodeConfig.DEFAULTS,
            new Identity("title", "1.2.3", "abc"),
            SERVING::get,
            System::nanoTime,
            ClientSecuritySettings.OPEN);
    ServerBinding binding =
        RestServer.start(
                system,
                settings,
                PartialNodeApi.of(
                    collections(),
                    fakePoints(),
                    CLUSTER,
                    new UpkeepFixture(),
                    TelemetryFixture.telemetry(CLUSTER, RESPONSES, RESPONSES)),
                Optional.empty())
            .toCompletableFuture()
            .join();
    port = binding.localAddress().getPort();
  }

  @AfterAll
  static void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @BeforeEach
  void updatesSucceed() {
    ON_UPDATE.set(_ -> CompletableFuture.completedFuture(DONE));
  }

  @Test
  void resultsComeInAnEnvelope() throws Exception {
    var response = put("{\"points\":[{\"id\":1,\"vector\":[1]}]}");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("content-type")).contains("application/json");
    assertThat(response.body())
        .startsWith(
            "{\"result\":{\"operation_id\":7,\"status\":\"completed\"},\"status\":\"ok\",\"time\":")
        .endsWith("}");
  }

  @Test
  void updatePassesOnItsHeadersAndReportsChangedPoints() throws Exception {
    ON_UPDATE.set(_ -> CompletableFuture.completedFuture(new UpdateResult(7L, DONE.status(), 0L)));
    var response =
        send(
            request("/collections/c/points/delete")
                .headers("Idempotency-Key", "\"k-1\"", "Sampo-Require-Change", "true")
                .POST(BodyPublishers.ofString("{\"filter\":{}}")));

    assertThat(response.body()).contains("\"status\":\"completed\",\"changed\":0}");
    assertThat(OPTIONS.get())
        .returns("k-1", UpdateOptions::idempotencyKey)
        .returns(true, options -> options.context().headers().requiresChange());
  }

  @Test
  void partsOfAPageAreOneAnswer() throws Exception {
    var response =
        send(request("/collections/c/points/scroll").POST(BodyPublishers.ofString("{}")));
    assertThat(response.headers().firstValue("transfer-encoding")).contains("chunked");
    assertThat(response.body())
        .startsWith(
            "{\"result\":{\"points\":[{\"id\":1},{\"id\":2}],\"next_page_offset\":3},\"status\":\"ok\"")
        .endsWith("}");
  }

  @Test
  void aStreamedResultIsCompressedOnRequest() throws Exception {
    for (var encoding : List.of(ContentEncoding.GZIP, ContentEncoding.DEFLATE)) {
      var scroll =
          request("/collections/c/points/scroll")
              .header("Accept-Encoding", encoding.token())
              .POST(BodyPublishers.ofString("{}"));

      var response = CLIENT.send(scroll.build(), BodyHandlers.ofByteArray());

      assertThat(response.headers().firstValue("content-encoding")).contains(encoding.token());
      assertThat(new String(ContentEncodingTest.decode(encoding, response.body(), 1 << 20), UTF_8))
          .contains("[{\"id\":1},{\"id\":2}]");
    }
  }

  @Test
  void anHttp10ClientGetsAStreamedResultWithoutChunks() throws Exception {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      var request =
          "POST /collections/c/points/scroll HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";
      socket.getOutputStream().write(request.getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .contains("\r\n\r\n{\"result\":{\"points\":[{\"id\":1},{\"id\":2}]");
    }
  }

  @Test
  void healthIsPlainTextAndIdentityIsBare() throws Exception {
    assertThat(get("/healthz").body()).isEqualTo("healthz check passed");
    assertThat(get("/").body())
        .isEqualTo("{\"title\":\"title\",\"version\":\"1.2.3\",\"commit\":\"abc\"}");
  }

  @Test
  void readinessIsThatOfThePeerOnceAllServersListen() throws Exception {
    CLUSTER.ready = true;
    assertThat(get("/readyz").statusCode()).isEqualTo(503);
    SERVING.set(true);
    assertThat(get("/readyz").statusCode()).isEqualTo(200);
    assertThat(get("/readyz").body()).isEqualTo("all shards are ready");
    assertThat(CLUSTER.asked).isEqualTo("ready PT0.5S");
    CLUSTER.ready = false;
    assertThat(get("/readyz").statusCode()).isEqualTo(503);
    assertThat(get("/readyz").body()).isEqualTo("some shards are not ready");
  }

  @Test
  void aConnectionEndsWithTheNextAnswerWhereTheServerIsAboutToStop() throws Exception {
    SERVING.set(true);
    assertThat(get("/healthz").headers().firstValue("connection")).isEmpty();
    SERVING.set(false);
    assertThat(get("/healthz").headers().firstValue("connection")).contains("close");
  }

  @Test
  void metadataOfTheClusterNeedAContentType() throws Exception {
    var path = "/cluster/metadata/keys/a";
    var none = send(request(path).PUT(BodyPublishers.noBody()));
    assertThat(none.statusCode()).isEqualTo(400);
    assertThat(none.body()).isEqualTo("Content type error");
    assertThat(none.headers().firstValue("content-type").orElseThrow()).startsWith("text/plain");
    var untyped = send(request(path).PUT(BodyPublishers.ofString("1")));
    assertThat(untyped.body()).isEqualTo("Content type error");
    var typed = request(path).header("Content-Type", "application/json; charset=utf-8");
    assertThat(send(typed.PUT(BodyPublishers.ofString("1"))).statusCode()).isEqualTo(200);
    assertThat(CLUSTER.metadata).containsEntry("a", "1");
  }

  @Test
  void whatIsNotServedIsNotFoundWithoutABody() throws Exception {
    for (var method : List.of("GET", "HEAD", "OPTIONS", "DELETE")) {
      var response = send(request("/nope").method(method, BodyPublishers.noBody()));
      assertThat(response.statusCode()).as(method).isEqualTo(404);
      assertThat(response.body()).isEmpty();
    }
    var withBody = send(request("/nope").POST(BodyPublishers.ofByteArray(new byte[1 << 20])));
    assertThat(withBody.statusCode()).isEqualTo(404);
  }

  @Test
  void bodiesUpToTheLimitAreTakenAndLargerOnesRejectedWithTheirSize() throws Exception {
    var body = "{\"points\":[{\"id\":1,\"vector\":[1]}]}";
    assertThat(put(body + " ".repeat(MAX_BODY_BYTES - body.length())).statusCode()).isEqualTo(200);
    var tooLarge = put(body + " ".repeat(MAX_BODY_BYTES - body.length() + 1));
    assertThat(tooLarge.statusCode()).isEqualTo(400);
    assertThat(tooLarge.body())
        .contains("JSON payload (65537 bytes) is larger than allowed (limit: 65536 bytes).");
    var huge = put(" ".repeat(20 << 20));
    assertThat(huge.statusCode()).isEqualTo(400);
  }

  @Test
  void bodiesWithoutALengthStopAtTheLimit() throws Exception {
    assertThat(
            send(pointsRequest().PUT(chunks("{\"points\":[{\"id\":1,\"vector\":[1]}]}")))
                .statusCode())
        .isEqualTo(200);
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      var out = socket.getOutputStream();
      out.write(
          ("PUT /collections/c/points HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
                  + Integer.toHexString(MAX_BODY_BYTES + 1)
                  + "\r\n"
                  + " ".repeat(MAX_BODY_BYTES + 1)
                  + "\r\n")
              .getBytes(UTF_8));
      out.flush();
      assertThat(firstLine(socket.getInputStream())).contains(" 400 ");
    }
  }

  /** The body is larger than the socket buffers, and the client reads only after sending it. */
  @Test
  void clientThatIsStillSendingChunksReceivesTheError() throws Exception {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
      var head =
          "PUT /collections/c/points HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
      var chunk = "4000\r\n" + " ".repeat(0x4000) + "\r\n";

      socket.getOutputStream().write((head + chunk.repeat(1200) + "0\r\n\r\n").getBytes(UTF_8));

      assertThat(firstLine(socket.getInputStream())).contains(" 400 ");
    }
  }

  private static BodyPublisher chunks(String body) {
    return BodyPublishers.fromPublisher(BodyPublishers.ofString(body));
  }

  @Test
  void encodedBodiesAreDecodedAndBombsAreNot() throws Exception {
    var body = "{\"points\":[{\"id\":1,\"vector\":[1]}]}".getBytes(UTF_8);
    for (var encoding :
        List.of(ContentEncoding.GZIP, ContentEncoding.DEFLATE, ContentEncoding.ZSTD)) {
      var encoded = ContentEncodingTest.encoded(encoding, body);
      assertThat(putEncoded(encoding.token(), encoded).statusCode()).isEqualTo(200);
      var bomb = ContentEncodingTest.encoded(encoding, new byte[10 * MAX_BODY_BYTES]);
      var rejected = putEncoded(encoding.token(), bomb);
      assertThat(rejected.statusCode()).isEqualTo(400);
      assertThat(rejected.body()).contains("exceeded limit");
    }
    assertThat(putEncoded("br", Base64.getDecoder().decode(BROTLI_POINT)).statusCode())
        .isEqualTo(200);
    assertThat(putEncoded("compress", body).statusCode()).isEqualTo(200);
    var unreadable = putEncoded("compress", new byte[] {0x1F, (byte) 0x9D, 1, 2});
    assertThat(unreadable.statusCode()).isEqualTo(400);
    assertThat(unreadable.body()).contains("content encoding `compress` is ignored");
    assertThat(putEncoded("gzip", body).statusCode()).isEqualTo(415);
  }

  @Test
  void bodiesAreReadAsEditorsAndShellsSaveThem() throws Exception {
    var body = "\uFEFF{\"points\":\r\n[{\"id\":1,\"vector\":[1],\"payload\":{\"a\":\"é\"}}]}";
    for (var charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      var marked = pointsRequest().PUT(BodyPublishers.ofByteArray(body.getBytes(charset)));
      assertThat(send(marked).statusCode()).as(charset.name()).isEqualTo(200);
    }
    var legacy = body.substring(1).getBytes(ISO_8859_1);
    var rejected = send(pointsRequest().PUT(BodyPublishers.ofByteArray(legacy)));
    assertThat(rejected.statusCode()).isEqualTo(400);
    assertThat(rejected.body()).contains("the body is not UTF-8 at line 2");
  }

  @Test
  void largeAnswersAreCompressedForWhomItSuits() throws Exception {
    ON_UPDATE.set(_ -> reject(new Rejection.BadInput("x".repeat(5000))));
    var plain = put("{\"points\":[]}");
    assertThat(plain.headers().firstValue("content-encoding")).isEmpty();
    var request =
        pointsRequest()
            .header("Accept-Encoding", "gzip")
            .PUT(BodyPublishers.ofString("{\"points\":[]}"));
    var compressed = CLIENT.send(request.build(), BodyHandlers.ofByteArray());
    assertThat(compressed.headers().firstValue("content-encoding")).contains("gzip");
    assertThat(
            new String(
                ContentEncodingTest.decode(ContentEncoding.GZIP, compressed.body(), 1 << 20),
                UTF_8))
        .contains("x".repeat(5000));
  }

  @Test
  void faultsBecomeEnvelopesWithTheirStatus() throws Exception {
    var format = put("{\"points\":[{\"id\":1,\"vector\":[NaN]}]}");
    assertThat(format.statusCode()).isEqualTo(400);
    assertThat(format.body()).startsWith("{\"status\":{\"error\":\"Format error in JSON body: ");
    assertThat(format.body()).doesNotContain("result");
    var rule = put("{\"points\":[{\"id\":1,\"vector\":[]}]}");
    assertThat(rule.statusCode()).isEqualTo(422);
    ON_UPDATE.set(_ -> reject(new Rejection.RateLimited("slow down", Duration.ofMillis(1500))));
    var limited = put("{\"points\":[]}");
    assertThat(limited.statusCode()).isEqualTo(429);
    assertThat(limited.headers().firstValue("retry-after")).contains("2");
    ON_UPDATE.set(_ -> {
      throw new IllegalStateException("a bug");
    });
    assertThat(put("{\"points\":[]}").statusCode()).isEqualTo(500);
  }

  @Test
  void aFloodIsTurnedAwayButHealthChecksAndOtherCollectionsAreNot() throws Exception {
    var response = new CompletableFuture<UpdateResult>();
    var arrived = new CountDownLatch(MAX_REQUESTS);
    ON_UPDATE.set(_ -> {
      arrived.countDown();
      return response;
    });
    var waiting =
        List.of(
            CLIENT.sendAsync(putRequest("{\"points\":[]}"), BodyHandlers.ofString()),
            CLIENT.sendAsync(putRequest("{\"points\":[]}"), BodyHandlers.ofString()));
    assertThat(arrived.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    var turnedAway = put("{\"points\":[]}");
    assertThat(turnedAway.statusCode()).isEqualTo(503);
    assertThat(turnedAway.headers().firstValue("retry-after")).contains("1");
    for (var check : List.of("/livez", "/healthz", "/")) {
      assertThat(get(check).statusCode()).as(check).isEqualTo(200);
    }
    ON_UPDATE.set(_ -> CompletableFuture.completedFuture(DONE));
    var other =
        request("/collections/other/points").PUT(BodyPublishers.ofString("{\"points\":[]}"));
    assertThat(send(other).statusCode()).isEqualTo(200);
    response.complete(DONE);
    for (var request : waiting) {
      assertThat(request.join().statusCode()).isEqualTo(200);
    }
    assertThat(put("{\"points\":[]}").statusCode()).isEqualTo(200);
  }

  @Test
  void crossOriginRequestsAreAllowed() throws Exception {
    var response = send(request("/collections").header("Origin", "http://a").GET());
    assertThat(response.headers().firstValue("access-control-allow-origin")).contains("*");
    assertThat(get("/collections").headers().firstValue("access-control-allow-origin")).isEmpty();
    var headers = "api-key,idempotency-key,sampo-require-change";
    var preflight =
        send(
            request("/collections")
                .header("Origin", "http://a")
                .header("Access-Control-Request-Method", "PUT")
                .header("Access-Control-Request-Headers", headers)
                .method("OPTIONS", BodyPublishers.noBody()));
    assertThat(preflight.statusCode()).isEqualTo(200);
    assertThat(preflight.headers().firstValue("access-control-allow-headers")).contains(headers);
    assertThat(preflight.headers().firstValue("access-control-allow-methods"))
        .hasValueSatisfying(methods -> assertThat(methods).contains("PUT"));
  }

  @Test
  void targetsAreReadAsTheyWereSent() throws Exception {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      var out = socket.getOutputStream();
      for (var target :
          List.of("//collections//", "/collections/x/index/a[].b", "/collections/%FF/exists")) {
        var method = target.contains("index") ? "DELETE" : "GET";
        out.write((method + " " + target + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(UTF_8));
        out.flush();
        assertThat(firstLine(socket.getInputStream())).as(target).contains(" 200 ");
        skipResponse(socket.getInputStream());
      }
    }
  }

  private static String firstLine(InputStream in) throws IOException {
    var line = new StringBuilder();
    for (int c = in.read(); c != '\n' && c >= 0; c = in.read()) {
      line.append((char) c);
    }
    return line.toString().strip();
  }

  private static void skipResponse(InputStream in) throws IOException {
    int length = 0;
    for (var line = firstLine(in); !line.isEmpty(); line = firstLine(in)) {
      if (line.startsWith("Content-Length: ")) {
        length = Integer.parseInt(line.substring("Content-Length: ".length()));
      }
    }
    in.skipNBytes(length);
  }

  private static HttpRequest.Builder request(String target) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
        .timeout(PATIENCE);
  }

  private static HttpRequest.Builder pointsRequest() {
    return request("/collections/c/points");
  }

  @Test
  void answersAreCountedByTemplateAndStatus() throws Exception {
    var template = "PUT /collections/{collection_name}/points";
    var before = RESPONSES.responses(_ -> true);
    put("{\"points\":[{\"id\":1,\"vector\":[1]}]}");
    put("{\"points\":7}");
    get("/nowhere/at/all");

    var after = RESPONSES.responses(_ -> true);
    assertThat(after.of(template, 200).count()).isEqualTo(before.of(template, 200).count() + 1);
    assertThat(after.of(template, 400).count()).isEqualTo(before.of(template, 400).count() + 1);
    assertThat(after.of("GET unknown", 404).count())
        .isEqualTo(before.of("GET unknown", 404).count() + 1);
    assertThat(after.of(template, 200, "c").count())
        .isEqualTo(before.of(template, 200, "c").count() + 1);
  }

  @Test
  void metricsAreTextAndTelemetryHasItsLevels() throws Exception {
    var metrics = get("/metrics");
    assertThat(metrics.headers().firstValue("content-type"))
        .hasValueSatisfying(
            type -> assertThat(type).isEqualToIgnoringCase("text/plain; charset=utf-8"));
    assertThat(metrics.body()).startsWith("# HELP app_info").endsWith("sampo_own 1\n");
    assertThat(get("/metrics?anonymize=x").statusCode()).isEqualTo(400);

    assertThat(get("/telemetry").body()).doesNotContain("\"memory\"");
    assertThat(get("/telemetry?details_level=11").body()).contains("\"segments\"");
    assertThat(get("/telemetry?details_level=x").body())
        .contains("Deserialize error in query parameters: invalid digit found in string");
    assertThat(get("/telemetry?timeout=0").statusCode()).isEqualTo(422);
  }

  @Test
  void aPortOfTheirOwnHasMetricsAndNothingElse() throws Exception {
    var settings =
        new RestSettings(
            "127.0.0.1",
            0,
            32 << 20,
            RestSettings.DEFAULT_MAX_REQUESTS,
            MemoryBudget.unlimited(),
            RestSettings.DEFAULT_KEEP_ALIVE,
            NodeConfig.DEFAULTS.with(ServiceKeys.METRICS_PREFIX, Optional.of("my_")),
            new Identity("t", "1", "a"),
            () -> true,
            System::nanoTime,
            ClientSecuritySettings.OPEN);
    var binding =
        RestServer.startMetrics(
                system,
                settings,
                PartialNodeApi.of(
                    CLUSTER, TelemetryFixture.telemetry(CLUSTER, RESPONSES, RESPONSES)))
            .toCompletableFuture()
            .join();
    var base = "http://127.0.0.1:" + binding.localAddress().getPort();
    var metrics = HttpRequest.newBuilder(URI.create(base + "/metrics"));
    assertThat(send(metrics).body()).startsWith("# HELP my_app_info");
    assertThat(send(HttpRequest.newBuilder(URI.create(base + "/livez"))).statusCode())
        .isEqualTo(200);
    assertThat(send(HttpRequest.newBuilder(URI.create(base + "/readyz"))).body())
        .isEqualTo(get("/readyz").body());
    assertThat(send(HttpRequest.newBuilder(URI.create(base + "/collections"))).statusCode())
        .isEqualTo(404);
    binding.terminate(PATIENCE).toCompletableFuture().join();
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return CLIENT.send(request.build(), BodyHandlers.ofString());
  }

  private static HttpResponse<String> get(String target) throws Exception {
    return send(request(target).GET());
  }

  private static HttpRequest putRequest(String body) {
    return pointsRequest().PUT(BodyPublishers.ofString(body)).build();
  }

  private static HttpResponse<String> put(String body) throws Exception {
    return CLIENT.send(putRequest(body), BodyHandlers.ofString());
  }

  private static HttpResponse<String> putEncoded(String encoding, byte[] body) throws Exception {
    return send(
        pointsRequest().header("Content-Encoding", encoding).PUT(BodyPublishers.ofByteArray(body)));
  }

  private static <T> CompletionStage<T> reject(Rejection rejection) {
    return CompletableFuture.failedFuture(new RejectedException(rejection));
  }

  private static CollectionsApi collections() {
    return fake(
        CollectionsApi.class,
        name ->
            switch (name) {
              case "list" -> List.of("c");
              case "exists" -> false;
              case "deleteFieldIndex" -> CompletableFuture.completedFuture(DONE);
              default -> throw new UnsupportedOperationException(name);
            });
  }

  private static PointsApi fakePoints() {
    return (PointsApi)
        Proxy.newProxyInstance(
            PointsApi.class.getClassLoader(),
            new Class<?>[] {PointsApi.class},
            (_, method, arguments) -> {
              if (method.getName().equals("update")) {
                OPTIONS.set((UpdateOptions) arguments[2]);
                return ON_UPDATE.get().apply((UpdateRequest) arguments[1]);
              }
              if (method.getName().equals("readPages")
                  && arguments[1] instanceof PointRead.Scroll) {
                return CompletableFuture.completedFuture(page(1, 3));
              }
              throw new UnsupportedOperationException(method.getName());
            });
  }

  /** Returns a paged result with one point per page and an empty last page. */
  private static ResultPage<ScrollPage> page(long id, long last) {
    var point = new PointRecord(PointId.num(id), null, null, null, null);
    return id == last
        ? new ResultPage<>(new ScrollPage(List.of(), PointId.num(id)), null)
        : new ResultPage<>(
            new ScrollPage(List.of(point), PointId.num(id + 1)),
            () -> CompletableFuture.completedFuture(page(id + 1, last)));
  }

  private static <T> T fake(Class<T> type, Function<String, Object> responses) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> responses.apply(method.getName())));
  }
}
