package io.sampo.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.http.routes.HealthAndVersionRoutes.Identity;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.UpdateResult;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests requests whose end is ambiguous, far away or missing. */
@Timeout(60)
class RestConnectionTest {
  private static final String UPSERT = "PUT /collections/c/points HTTP/1.1\r\nHost: x\r\n";
  private static final String CHUNKED = UPSERT + "Transfer-Encoding: chunked\r\n\r\n";
  private static final String POINTS = "{\"points\":[]}";
  private static final String UPLOAD =
      "POST /collections/c/snapshots/upload HTTP/1.1\r\nHost: x\r\n"
          + "Content-Type: multipart/form-data; boundary=b\r\nContent-Length: ";
  private static final String PART = "--b\r\nContent-Disposition: form-data; name=snapshot\r\n\r\n";
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger("ROOT");
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(Behaviors.empty(), "rest-connection-test");

  private final MemoryBudget memory = new MemoryBudget(32 << 20, Duration.ZERO);
  private final ResponseMetricsRecorder responses =
      new ResponseMetricsRecorder(InstantSource.system());
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final AtomicInteger updates = new AtomicInteger();
  private final Set<Object> addressed = ConcurrentHashMap.newKeySet();
  private Path snapshot;
  private ServerBinding server;
  private Socket client;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    snapshot = folder.resolve("snapshot");
    log.start();
    ROOT.addAppender(log);
    var cluster = new FakeCluster();
    cluster.ready = true;
    server =
        RestServer.start(
                SYSTEM,
                new RestSettings(
                    "127.0.0.1",
                    0,
                    1 << 20,
                    100,
                    memory,
                    Duration.ofMinutes(1),
                    NodeConfig.DEFAULTS,
                    new Identity("t", "1", "a"),
                    () -> true,
                    System::nanoTime,
                    ClientSecuritySettings.OPEN),
                PartialNodeApi.of(
                    fake(CollectionsApi.class),
                    fake(PointsApi.class),
                    fake(SnapshotsApi.class),
                    cluster,
                    new UpkeepFixture(),
                    TelemetryFixture.telemetry(cluster, responses, responses)),
                Optional.empty())
            .toCompletableFuture()
            .join();
    client = new Socket(InetAddress.getLoopbackAddress(), server.localAddress().getPort());
    client.setSoTimeout(20_000);
    client.setTcpNoDelay(true);
  }

  @AfterEach
  void logsNoError() throws IOException {
    client.close();
    server.unbind();
    ROOT.detachAppender(log);
    assertThat(log.list).noneMatch(event -> event.getLevel().equals(Level.ERROR));
  }

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  static List<String> malformedRequests() {
    var rest = "\r\n\r\n" + POINTS;
    return List.of(
        UPSERT + "Content-Length: 1 3" + rest,
        UPSERT + "Content-Length: 18446744073709551629" + rest,
        UPSERT + "Content-Length: " + " ".repeat(20_000) + "13" + rest,
        UPSERT + "Transfer-Encoding: \"chunked\"\r\nContent-Length: 13" + rest,
        UPSERT + "Transfer-Encoding: chunked\r\n \"\r\nContent-Length: 13" + rest,
        UPSERT + "Connection: a\r\n".repeat(200) + "Content-Length: 13" + rest,
        UPSERT + "Authorization: " + "x".repeat(140_000) + "\r\nContent-Length: 13" + rest,
        UPSERT + ("A: " + "x".repeat(50_000) + "\r\n").repeat(3) + "Content-Length: 13" + rest,
        CHUNKED + "0 d;x\r\n" + POINTS + "\r\n0\r\n\r\n",
        CHUNKED + "d;x\n" + POINTS + "\r\n0\r\n\r\n",
        CHUNKED + "0".repeat(20_000) + "d\r\n" + POINTS + "\r\n0\r\n\r\n",
        "GET /" + "x".repeat(140_000) + " HTTP/1.1\r\nHost: x\r\n\r\n",
        "GET /" + "%41".repeat(50_000) + " HTTP/1.1\r\nHost: x\r\n\r\n",
        "GET http://x/." + "/a".repeat(60_000) + " HTTP/1.1\r\nHost: x\r\n\r\n",
        UPSERT + "x".repeat(140_000) + ": a\r\nContent-Length: 13" + rest,
        CHUNKED + "d;" + "x".repeat(20_000) + "\r\n" + POINTS + "\r\n0\r\n\r\n",
        form(PART + "x\r\n--b--").replace("; boundary=b", ""),
        UPLOAD + "9000000000\r\n\r\n" + "x".repeat(1_500_000),
        form(PART.replace("snapshot", "other").concat("x\r\n").repeat(200) + PART + "x\r\n--b--"),
        form(PART + "no closing boundary"));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("malformedRequests")
  void rejectsMalformedFraming(String request) throws IOException {
    write(request);
    assertThat(readStatus()).isEqualTo("HTTP/1.1 400");
    assertThat(updates).hasValue(0);
  }

  static List<Arguments> exceededLimits() {
    return List.of(
        Arguments.of(UPSERT + "A: b\r\n".repeat(127), "limit of 127 headers"),
        Arguments.of(UPSERT + "A: " + "x".repeat(140_000), "limit of 131072 bytes"),
        Arguments.of(UPSERT + "x".repeat(140_000) + ": a", "limit of 131072 bytes"),
        Arguments.of("GET /?" + "x".repeat(140_000) + " HTTP/1.1", "limit of 131072 bytes"),
        Arguments.of("GET /" + "%41".repeat(50_000) + " HTTP/1.1", "limit of 131072 bytes"),
        Arguments.of("GET " + "/a".repeat(513) + " HTTP/1.1", "limit of 512 slashes"),
        Arguments.of(UPSERT + "A: b\r\n c", "folded"),
        Arguments.of(UPSERT + "Transfer-Encoding: gzip", "Transfer-Encoding is chunked"),
        Arguments.of(CHUNKED + "0\r\nA: " + "x".repeat(20_000), "limit of 16384 bytes"),
        Arguments.of(CHUNKED + "1;" + "x".repeat(300), "limit of 256"));
  }

  @ParameterizedTest(name = "{index}: {1}")
  @MethodSource("exceededLimits")
  void namesTheLimitAfterTheEarlierResponses(String request, String reason) throws IOException {
    write(UPSERT + "Content-Length: 1\r\n\r\n{" + request + "\r\n\r\n");

    var responses = new String(client.getInputStream().readAllBytes(), US_ASCII);

    assertThat(responses)
        .containsSubsequence("HTTP/1.1 400", "Format error", "HTTP/1.1 400", reason);
  }

  @Test
  void savesAFormLargerThanThePreambleLimit() throws IOException {
    write(form(PART + "x".repeat(3_000_000) + "\r\n--b--"));
    assertThat(readStatus()).isEqualTo("HTTP/1.1 200");
    assertThat(snapshot).hasSize(3_000_000);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "multipart/form-data;boundary=*****|*****",
        "multipart/form-data; boundary====1/2===|===1/2===",
        "Multipart/Form-Data; charset=utf-8; Boundary=\"A b;c\"|A b;c",
        "multipart/form-data; boundary=b;|b"
      })
  void findsTheBoundaryInAnyContentType(String type, String boundary) throws IOException {
    var body = (PART + "x\r\n--b--").replace("--b", "--" + boundary);
    write(form(body).replace("multipart/form-data; boundary=b", type));
    assertThat(readStatus()).isEqualTo("HTTP/1.1 200");
    assertThat(snapshot).hasContent("x");
  }

  static List<String> unusualHeaders() {
    return List.of(
        "Cookie: " + "x".repeat(100_000) + "\r\n" + "A: b\r\n".repeat(100),
        "x".repeat(65) + ": a\r\n",
        "x".repeat(30_000) + ": a\r\n" + "y".repeat(90_000) + ": b\r\n",
        "Content-Type: application/json\r\nContent-Type: text/plain\r\n",
        "Content-Type: application/json; charset=utf-8;\r\n",
        "Content-Encoding: UTF-8\r\n",
        "Content-Encoding: application/json; charset=utf-8\r\n");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("unusualHeaders")
  void acceptsUnusualHeaders(String headers) throws IOException {
    var request = UPSERT + headers + "Content-Length: 13\r\n\r\n" + POINTS;
    write(request + request + "GET /x HTTP/1.0\n\n");
    assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII)).contains(" 404 ");
    assertThat(updates).hasValue(2);
  }

  static List<Arguments> namesInTargets() {
    var longest = "語".repeat(255);
    return List.of(
        Arguments.of(longest, URLEncoder.encode(longest, UTF_8)),
        Arguments.of(longest, new String(longest.getBytes(UTF_8), ISO_8859_1)),
        Arguments.of("100%", "100%"),
        Arguments.of("5%a b", "5%a%20b"),
        Arguments.of("{a}[b]^`", "{a}[b]^`"));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("namesInTargets")
  void addressesACollectionByAnyName(String name, String inTarget) throws IOException {
    var line = UPSERT.replace("/c/points", "/" + inTarget + "/points?a=" + "b%".repeat(50_000));
    write(line + "Content-Length: 13\r\n\r\n" + POINTS);
    assertThat(readStatus()).isEqualTo("HTTP/1.1 200");
    assertThat(addressed).containsExactly(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/healthz", "/livez", "/readyz"})
  void answersHeadOnAHealthCheckWithoutABody(String path) throws IOException {
    write("HEAD " + path + " HTTP/1.1\r\nHost: x\r\n\r\nHEAD /collections HTTP/1.0\r\n\r\n");
    assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII))
        .startsWith("HTTP/1.1 200")
        .contains("\r\n\r\nHTTP/1.1 404");
  }

  @ParameterizedTest
  @ValueSource(strings = {"X-User-Name", "User-Agent", "Cookie", "Origin"})
  void acceptsEveryLatin1ByteInAHeader(String name) throws IOException {
    for (char letter = 0x80; letter <= 0xFF; letter++) {
      write(
          UPSERT
              + "Content-Length: 13\r\n"
              + name
              + ": M"
              + letter
              + "ller"
              + letter
              + "\r\n\r\n"
              + POINTS);
    }
    write(CHUNKED + "d\r\n" + POINTS + "\r\n0\r\n" + name + ": José\r\n\r\nGET /x HTTP/1.0\n\n");

    assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII)).contains(" 404 ");
    assertThat(updates).hasValue(129);
  }

  @Test
  void convertsOnlyLatin1HeadersWhereverTheInputIsSplit() {
    var first = UPSERT + "A: Renée Café\r\n";
    var rest =
        ByteString.fromString("B: 東京é\r\nContent-Length: 2\r\n\r\n", UTF_8)
            .concat(ByteString.fromString("é\n", ISO_8859_1));
    var input = ByteString.fromString(first, ISO_8859_1).concat(rest);
    for (int size = 1; size <= input.length(); size++) {
      var framing = new RequestFraming();
      var output = ByteString.emptyByteString();
      for (int at = 0; at < input.length(); at += size) {
        output =
            framing.split(input.slice(at, at + size)).stream().reduce(output, ByteString::concat);
      }
      assertThat(output.toArray())
          .isEqualTo(ByteString.fromString(first, UTF_8).concat(rest).toArray());
    }
  }

  @Test
  void ignoresEmptyLinesBeforeARequest() throws IOException {
    write("\r\n" + UPSERT + "Content-Length: 13\r\n\r\n" + POINTS + "\r\n\nGET /x HTTP/1.0\n\n");
    assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII))
        .containsSubsequence(" 200 ", " 404 ")
        .doesNotContain(" 501 ");
  }

  @Test
  void servesThousandsOfPipelinedRequests() throws IOException {
    var request = "GET /x HTTP/1.1\nHost:x\n\n";
    write(request.repeat(5000) + "GET /x HTTP/1.0\n\n");
    var received = new String(client.getInputStream().readAllBytes(), US_ASCII);
    assertThat(received.lines().filter(line -> line.contains(" 404 "))).hasSize(5001);
  }

  @Test
  void findsTheEndsOfRequestsInReadsOfAnySize() {
    var requests =
        List.of(
            UPSERT + "content-LENGTH:\t21 \r\n\r\nContent-Length: 1 2\r\n",
            CHUNKED + "0D ;a=b\r\n" + POINTS + "\r\n2\r\n\n\n\r\n0\r\nTrailer: x\r\n\r\n",
            "GET / HTTP/1.0\n\n");
    var bytes = ByteString.fromString(String.join("", requests));
    assertThat(new RequestFraming().split(bytes)).map(ByteString::utf8String).isEqualTo(requests);
    for (int size = 1; size < bytes.length(); size++) {
      var framing = new RequestFraming();
      var output = new StringBuilder();
      for (int offset = 0; offset < bytes.length(); offset += size) {
        framing
            .split(bytes.slice(offset, offset + size))
            .forEach(part -> output.append(part.utf8String()));
      }
      assertThat(output).hasToString(bytes.utf8String());
    }
  }

  @Test
  void joinsTheHeadersAndBodyOfASmallRequest() {
    var framing = new RequestFraming();
    var head = UPSERT + "Content-Length: 13\r\n\r\n";

    assertThat(framing.split(ByteString.fromString(head))).isEmpty();
    assertThat(framing.split(ByteString.fromString(POINTS)))
        .containsExactly(ByteString.fromString(head + POINTS));
  }

  @Test
  void startsASmallRequestWhoseBodyStalls() throws IOException {
    write(UPSERT + "Content-Length: 13\r\n\r\n{");
    await(() -> memory.usedBytes(MemoryBudget.Use.REQUEST) > 0);

    write(POINTS.substring(1));

    assertThat(readStatus()).isEqualTo("HTTP/1.1 200");
  }

  @Test
  void asksForASmallBodyThatTheClientHoldsBack() throws IOException {
    write(UPSERT + "Expect: 100-continue\r\nContent-Length: 13\r\n\r\n");

    assertThat(readStatus()).isEqualTo("HTTP/1.1 100");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void countsAnAbortedUpsertAsAClientError(boolean reset) throws IOException {
    write(UPSERT + "Content-Length: 100000\r\n\r\n" + POINTS);
    await(() -> memory.usedBytes(MemoryBudget.Use.REQUEST) > 0);
    abort(reset, "PUT /collections/{collection_name}/points");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void countsAnAbortedSnapshotUploadAsAClientError(boolean reset) throws IOException {
    write(UPLOAD + "100000\r\n\r\n" + PART + "x".repeat(1000));
    await(() -> Files.exists(snapshot));
    abort(reset, "POST /collections/{collection_name}/snapshots/upload");
  }

  private void abort(boolean reset, String route) throws IOException {
    client.setSoLinger(reset, 0);
    client.close();
    await(() -> count(route, 200) + count(route, 400) + count(route, 500) > 0);
    assertThat(count(route, 400)).isOne();
    assertThat(updates).hasValue(0);
    assertThat(memory.usedBytes(MemoryBudget.Use.REQUEST)).isZero();
  }

  private long count(String route, int status) {
    return responses.responses(_ -> true).of(route, status).count();
  }

  private static String form(String body) {
    return UPLOAD + body.length() + "\r\n\r\n" + body;
  }

  private void write(String text) throws IOException {
    client.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  private String readStatus() throws IOException {
    return new String(client.getInputStream().readNBytes(12), US_ASCII);
  }

  private static void await(BooleanSupplier condition) {
    for (int polls = 0; !condition.getAsBoolean(); polls++) {
      assertThat(polls).as("polls of a condition that never held").isLessThan(20_000);
      LockSupport.parkNanos(1_000_000);
    }
  }

  private <T> T fake(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, _, arguments) -> {
              if (arguments[1] instanceof SnapshotSource.Upload upload) {
                return upload.write().apply(snapshot).thenApply(_ -> true);
              }
              updates.incrementAndGet();
              addressed.add(arguments[0]);
              return CompletableFuture.completedFuture(
                  new UpdateResult(7L, UpdateResult.Status.COMPLETED));
            }));
  }
}
